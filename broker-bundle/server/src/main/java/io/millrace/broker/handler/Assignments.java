package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/** Replicas that a client placed by hand. */
final class Assignments {

    private Assignments() {
    }

    /**
     * @param what the partition, as the client knows it
     * @throws InvalidReplicaAssignmentException naming what is wrong
     */
    static void check(String what, List<Integer> replicas, ClusterMetadata metadata) {
        ClusterNodes nodes = metadata.image().nodes();
        int self = metadata.self().id();
        String there = nodes.isEmpty() ? "the only node is " + self : "the live nodes are " + nodes.live();
        if (replicas.isEmpty()) {
            throw new InvalidReplicaAssignmentException(what + ": the assignment is empty; " + there);
        }
        for (int node : replicas) {
            if (nodes.isEmpty() ? node != self : nodes.node(node).isEmpty()) {
                throw new InvalidReplicaAssignmentException(what + ": node " + node + " does not exist; " + there);
            }
            if (NodeMode.of(metadata.image(), node) == NodeMode.DECOMMISSIONING) {
                throw new InvalidReplicaAssignmentException(what + ": node " + node + " is being decommissioned");
            }
        }
        Set<Integer> seen = new HashSet<>();
        for (int node : replicas) {
            if (!seen.add(node)) {
                throw new InvalidReplicaAssignmentException(what + ": node " + node + " occurs more than once");
            }
        }
        if (replicas.stream().noneMatch(metadata.image()::isLive)) {
            throw new InvalidReplicaAssignmentException(what + ": none of the nodes " + replicas + " is live; " + there);
        }
    }

    /** @throws InvalidReplicaAssignmentException unless a new partition has as many replicas as the topic's first one */
    static void checkFactor(String what, List<Integer> replicas, int factor) {
        if (replicas.size() != factor) {
            throw new InvalidReplicaAssignmentException(what + ": the assignment has " + replicas.size() + " replicas; it needs " + factor + ", like partition 0");
        }
    }

    /**
     * @param assignments that were checked, of new partitions in their order
     * @return empty if a node is alone
     */
    static List<PartitionState> placed(List<List<Integer>> assignments, ClusterImage image) {
        return image.nodes().isEmpty() ? List.of()
                : assignments.stream().map(replicas -> PartitionState.created(replicas, replicas.stream().filter(image::isLive).toList())).toList();
    }
}
