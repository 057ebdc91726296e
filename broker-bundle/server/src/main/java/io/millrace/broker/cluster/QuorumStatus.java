package io.millrace.broker.cluster;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The state of the metadata quorum, as its leader knows it.
 *
 * @param appliedIndex the index of the last applied entry
 */
public record QuorumStatus(int leader, long term, long appliedIndex, List<Replica> replicas) {

    /**
     * A voter or learner. Times are in epoch milliseconds, or -1.
     *
     * @param id the member id
     * @param address its peer address, {@code host:port}; empty for a standalone node
     * @param lastIndex the index of its last entry
     */
    public record Replica(
            int node, Uuid id, String address, boolean isVoter, long lastIndex, long lastContact, long lastCaughtUp) {}
}
