package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.PartitionInvariants;
import io.millrace.broker.control.PreferredLeaders;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.PartitionSet;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reassigns partitions, cancels that, elects preferred leaders and changes {@code min.insync.replicas}, at any moment.
 */
final class Operator {

    private final SimulatedCluster cluster;
    private final Random random;
    /** In such a run reassignments take seconds, so that many faults happen during one. */
    private final boolean throttled;

    private boolean stopped;

    Operator(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.throttled = random.nextBoolean();
    }

    void start() {
        if (throttled && !cluster.hasDiskFaults()) {
            // From a single replica, which can fall behind and fail by itself.
            submit((image, topic) -> set(
                    topic,
                    0,
                    Reassignment.begin(
                            image, topic, 0, List.of(image.partition(topic, 0).leader()))));
            submit((image, _) -> Reassignment.completed(image));
        }
        act();
        cancelIfOffline();
        completeReassignments();
    }

    void stop() {
        stopped = true;
    }

    /** Returns the records that the metadata quorum commits for these. */
    static List<MetadataRecord> enforced(ClusterImage image, List<MetadataRecord> records, Defect defect) {
        boolean configuration = records.getFirst() instanceof MetadataRecord.TopicConfigured;
        if (configuration
                ? defect == Defect.ELR_OUTLIVES_MIN_ISR
                : defect == Defect.REPLICA_REMOVED_IN_SAME_EPOCH
                        && records.stream()
                                .allMatch(record -> record instanceof PartitionSet set
                                        && set.state().elr().isEmpty()
                                        && set.state().lastKnownElr().isEmpty())) {
            return records;
        }
        return PartitionInvariants.enforce(image, records);
    }

    private void act() {
        if (stopped) {
            return;
        }
        int index = random.nextInt(cluster.partitions());
        List<Integer> target = someNodes();
        Map<String, String> config =
                Map.of(Replication.MIN_ISR, Integer.toString(Math.max(minReplicas(2), 1 + random.nextInt(3))));
        submit(
                switch (throttled ? 0 : random.nextInt(6)) {
                    case 0, 1 -> (image, topic) -> set(topic, index, Reassignment.begin(image, topic, index, target));
                    case 2 -> (image, topic) -> cancel(image, topic, index);
                    case 3 -> (image, _) -> PreferredLeaders.next(image);
                    // Without it the default applies, which follows the number of replicas.
                    case 4 -> (_, topic) -> List.of(new MetadataRecord.TopicConfigured(topic.id(), Map.of()));
                    default -> (_, topic) -> List.of(new MetadataRecord.TopicConfigured(topic.id(), config));
                });
        cluster.scheduler.schedule(
                1 + random.nextInt(throttled ? 9_000 : random.nextBoolean() ? 100 : 1_000), this::act);
    }

    /** An operator who sees that a partition has gone offline during a reassignment is likely to cancel it. */
    private void cancelIfOffline() {
        if (stopped) {
            return;
        }
        int index = random.nextInt(cluster.partitions());
        if (!cluster.state(index).hasLeader()) {
            submit((image, topic) -> cancel(image, topic, index));
        }
        cluster.scheduler.schedule(1 + random.nextInt(200), this::cancelIfOffline);
    }

    private List<MetadataRecord> cancel(ClusterImage image, TopicImage topic, int index) {
        boolean inProgress = Reassignment.isInProgress(image.partition(topic, index));
        return inProgress ? set(topic, index, cancelled(image, topic, index)) : List.of();
    }

    private PartitionState cancelled(ClusterImage image, TopicImage topic, int index) {
        if (cluster.defect != Defect.CANCEL_DROPS_NEW_REPLICAS) {
            return Reassignment.cancelled(image, topic, index);
        }
        PartitionState state = image.partition(topic, index);
        List<Integer> remaining = state.replicas().stream()
                .filter(node -> !state.adding().contains(node) || node == state.leader())
                .toList();
        return new PartitionState(
                remaining,
                List.of(),
                List.of(),
                state.isr().stream().filter(remaining::contains).toList(),
                state.elr().stream().filter(remaining::contains).toList(),
                state.leader(),
                state.leaderEpoch(),
                state.partitionEpoch() + 1);
    }

    /** The controller's part, which continues after the operator has stopped. */
    private void completeReassignments() {
        submit((image, _) -> Reassignment.completed(image));
        cluster.scheduler.schedule(throttled ? 8_000 : 100, this::completeReassignments);
    }

    private List<Integer> someNodes() {
        List<Integer> nodes = new ArrayList<>(
                cluster.machines.stream().map(machine -> machine.id).toList());
        Collections.shuffle(nodes, random);
        return List.copyOf(nodes.subList(0, Math.max(minReplicas(SimulatedCluster.REPLICAS), 1 + random.nextInt(3))));
    }

    /** Where disks fail, the operator keeps enough replicas for that. */
    private int minReplicas(int withDiskFaults) {
        return cluster.hasDiskFaults() ? withDiskFaults : 1;
    }

    private static List<MetadataRecord> set(TopicImage topic, int index, PartitionState state) {
        return List.of(new PartitionSet(topic.id(), index, state));
    }

    private void submit(BiFunction<ClusterImage, TopicImage, List<MetadataRecord>> change) {
        if (cluster.quorum.leader() >= 0) {
            cluster.machines
                    .get(cluster.quorum.leader())
                    .run(process -> process.sendToController(active -> active.submit(
                            controller -> {
                                ClusterImage image = controller.image();
                                return new Decision(
                                        Errors.NONE,
                                        change.apply(
                                                image,
                                                image.topic(SimulatedCluster.TOPIC)
                                                        .orElseThrow()));
                            },
                            _ -> {})));
        }
    }
}
