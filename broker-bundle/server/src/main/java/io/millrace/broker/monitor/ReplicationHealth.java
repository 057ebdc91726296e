package io.millrace.broker.monitor;

import io.millrace.api.health.HealthCheck;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.replica.PartitionAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Reports partitions that reject writes, and what replication cannot fix by itself, apart from stopped nodes. */
public record ReplicationHealth(ClusterMetadata metadata) implements HealthCheck {

    @Override
    public List<Finding> findings() {
        ClusterImage image = metadata.image();
        if (image.nodes().isEmpty()) {
            return damaged();
        }
        List<String> incomplete = new ArrayList<>();
        List<String> underAssigned = new ArrayList<>();
        List<String> underMinIsr = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (!state.hasLeader() && state.presumedComplete().isEmpty()) {
                    incomplete.add(topic.name() + "-" + index);
                }
                if (state.hasLeader()
                        && ReplicaCounts.isUnderReplicated(state)
                        && !PartitionAssignment.of(image, topic, index).hasEnoughInSync()) {
                    underMinIsr.add(topic.name() + "-" + index);
                }
                if (state.replicas().stream()
                        .anyMatch(node -> image.nodes().node(node).isEmpty()
                                && !state.removing().contains(node))) {
                    underAssigned.add(topic.name() + "-" + index);
                }
            }
        }
        List<Finding> findings = new ArrayList<>();
        add(
                findings,
                "without a complete replica",
                incomplete,
                "every replica that had all acknowledged records may have lost some; start all replicas, then elect the"
                        + " longest log with 'millrace cluster elect --unclean'");
        add(
                findings,
                "below min.insync.replicas",
                underMinIsr,
                "writes with acks=all are rejected until more replicas are in the ISR; start or repair their nodes");
        add(
                findings,
                "below the replication factor",
                underAssigned,
                "a replica was on an unregistered node; add a node, or reassign to fewer replicas");
        findings.addAll(damaged());
        add(
                findings,
                "not started on this node",
                metadata.replicaErrors().entrySet().stream()
                        .map(error -> error.getKey() + " (" + error.getValue() + ")")
                        .sorted()
                        .toList(),
                "the node cannot create or start these replicas, and retries by itself");
        return findings;
    }

    private List<Finding> damaged() {
        List<String> damaged = metadata.store().logs().stream()
                .filter(log -> log.isOnline() && log.replica().damagedFrom().isPresent())
                .map(ReplicationHealth::damage)
                .sorted()
                .toList();
        return PartitionFinding.of(
                        "damaged on this node",
                        damaged,
                        "records are missing or corrupt; they are copied again as soon"
                                + " as another replica is in sync; a new replica cannot copy past them; without another replica, restore a backup or delete them."
                                + " To accept a gap and keep the records before it, stop the node and delete the partition's segment-checkpoint")
                .stream()
                .toList();
    }

    private static String damage(PartitionLog log) {
        OptionalLong gapsEnd = log.replica().gapsEnd();
        return log.topicPartition() + " from offset "
                + log.replica().damagedFrom().orElse(log.endOffset())
                + (gapsEnd.isPresent() ? " (a gap before offset " + gapsEnd.getAsLong() + ")" : "");
    }

    private static void add(List<Finding> findings, String name, List<String> partitions, String advice) {
        PartitionFinding.of(name, partitions, advice).ifPresent(findings::add);
    }
}
