package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Unregisters a node permanently, which frees its id for another node. */
public final class NodeRemoval {

    /** The kind of the shared values that list the log directories of unregistered nodes. */
    private static final String REMOVED_DIRECTORY = "removed-log-directory";

    /** Likewise, of decommissioned nodes. Those cannot register again under any id. */
    private static final String DECOMMISSIONED_DIRECTORY = "decommissioned-log-directory";

    private static final byte[] PRESENT = {};

    private NodeRemoval() {}

    /**
     * @throws BrokerIdNotRegisteredException if the node is not registered
     * @throws InvalidRequestException if it is running, or is the last node known to have all records of a partition
     */
    public static List<MetadataRecord> of(ClusterImage image, int node) {
        NodeImage removed = image.nodes()
                .node(node)
                .orElseThrow(() -> new BrokerIdNotRegisteredException("node " + node + " is not registered"));
        if (!removed.fenced()) {
            throw new InvalidRequestException("node " + node + " is running; stop it first");
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (state.replicas().contains(node)) {
                    requireOtherCopy(state, node, topic.name() + "-" + index);
                    boolean hasSpareNode =
                            !state.replicas().containsAll(image.nodes().live());
                    // Without an explicit replication factor the replica count follows the cluster's size, and
                    // ReplicaExpansion restores it.
                    records.add(new MetadataRecord.PartitionSet(
                            topic.id(), index, without(state, node, hasSpareNode || !image.followsNodes(topic))));
                }
            }
        }
        removed.logDirs()
                .forEach(id -> records.add(new MetadataRecord.ValueSet(REMOVED_DIRECTORY, id.toString(), PRESENT)));
        if (NodeMode.of(image, node) != NodeMode.ACTIVE) {
            records.add(NodeMode.ACTIVE.record(node));
        }
        records.add(new MetadataRecord.NodeRemoved(node));
        return records;
    }

    /** Ends a decommission: unregisters a node that has no replicas left, even if it is running. */
    public static List<MetadataRecord> decommissioned(ClusterImage image, NodeImage node) {
        List<MetadataRecord> records =
                new ArrayList<>(of(image.with(new MetadataRecord.NodeFenced(node.id(), true)), node.id()));
        node.logDirs()
                .forEach(id ->
                        records.add(new MetadataRecord.ValueSet(DECOMMISSIONED_DIRECTORY, id.toString(), PRESENT)));
        return records;
    }

    /** Returns whether any of the log directories belonged to a node that was decommissioned. */
    public static boolean isDecommissioned(ClusterImage image, List<Uuid> logDirs) {
        return logDirs.stream().anyMatch(id -> image.values().get(DECOMMISSIONED_DIRECTORY, id.toString()) != null);
    }

    /** Returns whether an unregistered node's disk returns under an id that now belongs to another node. */
    static boolean isReplaced(ClusterImage image, Registration registration) {
        List<Uuid> current =
                image.nodes().node(registration.node()).map(NodeImage::logDirs).orElse(registration.logDirs());
        return registration.logDirs().stream().noneMatch(current::contains)
                && registration.logDirs().stream()
                        .anyMatch(id -> image.values().of(REMOVED_DIRECTORY).containsKey(id.toString()));
    }

    private static void requireOtherCopy(PartitionState state, int node, String partition) {
        if (state.replicas().size() == 1) {
            throw new InvalidRequestException("node " + node + " has records of " + partition
                    + " that no other node has; start it, or delete the topic");
        }
        if (state.presumedComplete().equals(List.of(node))) {
            throw new InvalidRequestException("node " + node + " may have records of " + partition
                    + " that no other node has; start it, or discard those"
                    + " records with 'millrace cluster elect --unclean'");
        }
    }

    /** @param replaced whether the id stays in the assignment, for {@link ReplicaReplacement} */
    private static PartitionState without(PartitionState state, int node, boolean replaced) {
        PartitionState ineligible = state.withIsr(except(state.isr(), node), except(state.elr(), node))
                .withLastKnownElr(except(state.lastKnownElr(), node));
        return replaced
                ? ineligible
                : ineligible.withReplicas(
                        except(state.replicas(), node), except(state.adding(), node), except(state.removing(), node));
    }

    private static List<Integer> except(List<Integer> nodes, int removed) {
        return nodes.stream().filter(node -> node != removed).toList();
    }
}
