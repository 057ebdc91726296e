package io.millrace.api.cluster;

import java.util.List;

/**
 * An under-replicated partition. Immutable.
 *
 * @param leader the leader's node id; negative if there is no leader
 * @param behind the node ids of the replicas outside the ISR, which are offline or still catching up
 */
public record Lagging(String topic, int partition, int leader, List<Integer> behind) {

    public Lagging {
        behind = List.copyOf(behind);
    }
}
