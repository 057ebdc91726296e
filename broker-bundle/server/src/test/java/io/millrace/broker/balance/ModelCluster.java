package io.millrace.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.Controller;
import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.PartitionInvariants;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.PartitionSet;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.PinnedPartitions;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.TopicImage;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A cluster's metadata under the real controller logic. Its replicas catch up when a test says so. */
final class ModelCluster {

    static final Conditions DUE = new Conditions(true, Set.of(), Set.of(), Set.of());

    ClusterImage image = ClusterImage.EMPTY.with(new MetadataRecord.MetadataVersionSet(MetadataVersion.LATEST));
    Conditions conditions = DUE;
    /** The size of each partition; empty if no node reports its disks. */
    final Map<TopicPartition, Long> sizes = new HashMap<>();

    final Map<Integer, Long> freeBytes = new HashMap<>();
    /** The number of replicas that the balancer has begun to copy. */
    int copies;

    long longestRoundNanos;
    long planningNanos;
    private int lastNode;

    /** @param racks one character per node; a dash for a node without a rack */
    ModelCluster join(String racks) {
        for (char rack : racks.toCharArray()) {
            int id = ++lastNode;
            commit(List.of(
                    new MetadataRecord.NodeRegistered(
                            id,
                            id,
                            new Uuid(1, id),
                            List.of(),
                            rack == '-' ? null : "" + rack,
                            List.of(new Uuid(3, id)),
                            Map.of()),
                    new MetadataRecord.NodeFenced(id, false)));
        }
        return this;
    }

    ModelCluster create(int partitions, int factor) {
        return create(Placement.place(image, partitions, factor));
    }

    ModelCluster create(List<PartitionState> placed) {
        Uuid id = new Uuid(2, image.topics().size());
        List<MetadataRecord> records = new ArrayList<>();
        records.add(
                new MetadataRecord.TopicCreated(id, "topic-" + image.topics().size(), placed.size(), 0, Map.of()));
        for (int index = 0; index < placed.size(); index++) {
            records.add(new PartitionSet(id, index, placed.get(index)));
        }
        commit(records);
        return this;
    }

    TopicImage topic(int number) {
        return image.topic("topic-" + number).orElseThrow();
    }

    void pin(int topic) {
        commit(PinnedPartitions.pin(image, topic(topic).id(), 0, topic(topic).partitions()));
    }

    void commit(List<MetadataRecord> records) {
        image = image.with(PartitionInvariants.enforce(image, records));
    }

    void stop(int... nodes) {
        for (int node : nodes) {
            commit(new Controller(image, 0, LeaseTimes.DEFAULT, 0)
                    .fenceBroker(node, node)
                    .records());
        }
    }

    void start(int node) {
        commit(new Controller(image, 0, LeaseTimes.DEFAULT, 0)
                .heartbeat(new Heartbeat(node, node, 0), 0)
                .records());
    }

    void declareDead(Integer... nodes) {
        conditions = new Conditions(true, Set.of(nodes), Set.of(nodes), Set.of());
    }

    Map<Integer, DiskUsage> disks() {
        Map<Integer, DiskUsage> disks = new HashMap<>();

        if (!sizes.isEmpty()) {
            image.nodes()
                    .live()
                    .forEach(node ->
                            disks.put(node, new DiskUsage(1L << 50, freeBytes.getOrDefault(node, 1L << 50), sizes)));
        }
        return disks;
    }

    /** Runs one round of the balancer, and returns whether it changed anything. */
    boolean plan() {
        Map<Integer, DiskUsage> disks = disks();
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        List<MetadataRecord> records = Balancer.next(image, conditions, disks);
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        planningNanos += nanos;
        longestRoundNanos = Math.max(longestRoundNanos, nanos);
        for (MetadataRecord record : records) {
            if (record instanceof PartitionSet(Uuid topic, int index, PartitionState next)) {
                PartitionState before = image.partition(image.topic(topic).orElseThrow(), index);
                assertThat(Reassignment.targetFactor(next)).isEqualTo(Reassignment.targetFactor(before));
                if (!Reassignment.isInProgress(before)) {
                    assertThat(next.isr()).containsAll(before.isr());
                    copies += next.adding().size();
                }
            }
        }
        commit(records);
        return !records.isEmpty();
    }

    /** Lets the live replicas of the chosen partitions catch up, and completes their reassignments. */
    void catchUp(BooleanSupplier isChosen) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (state.hasLeader() && state.isr().size() < state.replicas().size() && isChosen.getAsBoolean()) {
                    List<Integer> live =
                            state.replicas().stream().filter(image::isLive).toList();
                    records.add(new PartitionSet(topic.id(), index, state.withIsr(live, state.elr())));
                }
            }
        }
        commit(records);
        commit(Reassignment.completed(image));
    }

    /** Runs until the balancer has nothing left to do, and returns the number of rounds. */
    int settle() {
        int rounds = 0;
        for (catchUp(() -> true); plan(); catchUp(() -> true)) {
            assertThat(++rounds).as("rounds without convergence").isLessThan(2_000);
        }
        return rounds;
    }

    List<PartitionState> states(TopicImage topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(index -> image.partition(topic, index))
                .toList();
    }

    List<PartitionState> states() {
        return image.topics().stream().flatMap(topic -> states(topic).stream()).toList();
    }

    /** Returns the number of replicas of each registered node. */
    Map<Integer, Long> replicas() {
        return count(PartitionState::replicas);
    }

    Map<Integer, Long> preferredLeaders() {
        return count(state -> state.replicas().subList(0, 1));
    }

    private Map<Integer, Long> count(Function<PartitionState, List<Integer>> nodes) {
        Map<Integer, Long> counts = new TreeMap<>();
        image.nodes().all().forEach(node -> counts.put(node.id(), 0L));
        states().forEach(state -> nodes.apply(state).forEach(node -> counts.merge(node, 1L, Long::sum)));
        return counts;
    }

    Map<Integer, Long> bytes() {
        Map<Integer, Long> bytes = new TreeMap<>();
        sizes.forEach((partition, size) -> image.partition(
                        image.topic(partition.topic()).orElseThrow(), partition.partition())
                .replicas()
                .forEach(node -> bytes.merge(node, size, Long::sum)));
        return bytes;
    }

    long racks(List<Integer> nodes) {
        return nodes.stream()
                .map(node -> image.nodes().node(node).map(NodeImage::rack).orElse("node " + node))
                .distinct()
                .count();
    }

    static long spread(Map<Integer, Long> counts) {
        var statistics = counts.values().stream().mapToLong(Long::longValue).summaryStatistics();
        return statistics.getMax() - statistics.getMin();
    }
}
