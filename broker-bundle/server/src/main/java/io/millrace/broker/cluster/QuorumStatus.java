package io.millrace.broker.cluster;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * How those are who agree on the metadata, as their leader knows it.
 *
 * @param applied index of the last entry that is in force
 */
public record QuorumStatus(int leader, long term, long applied, List<Replica> replicas) {

    /**
     * One copy of the log; times in milliseconds since 1970, or -1.
     *
     * @param id      of the copy
     * @param address {@code host:port} where the others reach it; empty for a node that is alone
     * @param end     index of its last entry
     */
    public record Replica(int node, Uuid id, String address, boolean votes, long end, long heard, long caughtUp) {
    }
}
