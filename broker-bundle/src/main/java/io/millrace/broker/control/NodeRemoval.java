package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;

/** A node is gone for good: its place is free for another one. */
public final class NodeRemoval {

    private NodeRemoval() {
    }

    /**
     * @throws BrokerIdNotRegisteredException if there is no such node
     * @throws InvalidRequestException        if it runs, is the only one that has some partition, or a replication factor would fall
     */
    public static List<MetadataRecord> of(ClusterImage image, int node) {
        if (image.nodes().node(node).isEmpty()) {
            throw new BrokerIdNotRegisteredException("there is no node " + node);
        }
        if (image.nodes().isLive(node)) {
            throw new InvalidRequestException("node " + node + " is running; stop it first");
        }
        List<MetadataRecord> records = new ArrayList<>();
        Placement placement = Placement.of(image);
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (state.replicas().contains(node)) {
                    String partition = topic.name() + "-" + index;
                    PartitionState next = without(state, node, partition);
                    // Growth restores the replicas of the other topics, also when the next node comes later.
                    if (!image.followsNodes(topic) && Reassignment.factor(next) < Reassignment.factor(state)) {
                        next = replaced(next, Reassignment.factor(state), placement, partition);
                    }
                    records.add(new MetadataRecord.PartitionSet(topic.id(), index, next));
                }
            }
        }
        records.add(new MetadataRecord.NodeRemoved(node));
        return records;
    }

    private static PartitionState without(PartitionState state, int node, String partition) {
        List<Integer> replicas = but(state.replicas(), node);
        if (!state.hasLeader() || replicas.isEmpty()) {
            throw new InvalidRequestException("node " + node + " has records of " + partition + " that no other node has; start it, or delete the topic");
        }
        return new PartitionState(replicas, but(state.adding(), node), but(state.removing(), node), but(state.isr(), node), but(state.elr(), node), state.leader(),
                state.leaderEpoch(), state.partitionEpoch() + 1);
    }

    /** Starts to copy the partition to another node, so that the requested replication factor holds. */
    private static PartitionState replaced(PartitionState state, int factor, Placement placement, String partition) {
        List<Integer> staying = state.replicas().stream().filter(node -> !state.removing().contains(node)).toList();
        List<Integer> target = placement.grown(staying.isEmpty() ? List.of(state.leader()) : staying, factor);
        if (target.size() < factor) {
            throw new InvalidRequestException(partition + " has replication factor " + factor + ", and no other running node can take this replica;"
                    + " add a node first, or reassign the partition to fewer replicas");
        }
        List<Integer> current = state.replicas().stream()
                .filter(node -> !state.adding().contains(node) || state.isr().contains(node) || state.elr().contains(node)).toList();
        return Reassignment.begin(state, current, target);
    }

    private static List<Integer> but(List<Integer> nodes, int gone) {
        return nodes.stream().filter(node -> node != gone).toList();
    }
}
