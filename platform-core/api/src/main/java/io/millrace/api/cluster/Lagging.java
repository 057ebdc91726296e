package io.millrace.api.cluster;

import java.util.List;

/**
 * A partition of which not every replica is in sync. Immutable.
 *
 * @param leader the node's id; negative if there is none
 * @param behind ids of the nodes whose replicas are not in sync: they are gone, or still copy
 */
public record Lagging(String topic, int partition, int leader, List<Integer> behind) {

    public Lagging {
        behind = List.copyOf(behind);
    }
}
