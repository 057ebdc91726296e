package io.millrace.broker.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class TaskAssignmentTest {

    private static final int LEADER = 1;
    private static final List<Integer> NODES = List.of(1, 2, 3, 4);

    private final Map<Integer, Set<Part>> running = new HashMap<>();
    private final Set<Integer> draining = new HashSet<>();
    private final Set<Integer> workers = new HashSet<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private Set<Part> plan = tasks(1, 6);

    private static Set<Part> tasks(long version, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new Part("source", version, number))
                .collect(Collectors.toSet());
    }

    private void start(int node) {
        image = image.with(new MetadataRecord.NodeRegistered(
                        node, image.nodes().lastEpoch() + 1, Uuid.ONE_UUID, List.of(), "", List.of(), Map.of()))
                .with(new MetadataRecord.NodeFenced(node, false));
        running.put(node, new HashSet<>());
    }

    private void commit(int node) {
        image = image.with(List.<MetadataRecord>copyOf(new TaskAssignment(image, workers)
                .changes(node, running.get(node), node == LEADER ? plan : null, draining)));
    }

    private Set<Part> assigned(int node) {
        return new TaskAssignment(image, workers).assignedTo(node).orElse(Set.of());
    }

    private void settle() {
        for (int round = 0; round < 8; round++) {
            for (int node : image.nodes().live()) {
                commit(node);
                running.put(node, new HashSet<>(assigned(node)));
            }
        }
    }

    @Test
    void atTheEndOfAnUpgradeATaskMovesOnlyAfterTheLeaderHasStoppedIt() {
        start(1);
        start(2);
        running.get(1).addAll(plan);
        commit(2);
        commit(1);
        commit(1);
        assertThat(assigned(1)).hasSize(3);
        assertThat(assigned(2)).isEmpty();
        settle();
        assertThat(assigned(2)).hasSize(3).doesNotContainAnyElementsOf(assigned(1));
    }

    @Test
    void tasksLeaveADrainingNodeUnlessAllNodesAreDraining() {
        start(1);
        start(2);
        draining.add(1);
        settle();
        assertThat(assigned(2)).isEqualTo(plan);
        draining.add(2);
        settle();
        assertThat(new TaskAssignment(image, workers).nodeByPart()).containsOnlyKeys(plan);
    }

    @Test
    void aFencedNodeKeepsItsTasksUntilItsGracePeriodEnds() {
        start(1);
        start(2);
        settle();
        Set<Part> before = assigned(2);
        image = image.with(new MetadataRecord.NodeFenced(2, true));
        workers.add(2);
        settle();
        assertThat(assigned(2)).hasSize(3).isEqualTo(before);
        workers.clear();
        settle();
        assertThat(assigned(1)).isEqualTo(plan);
    }

    @Test
    void noTaskRunsTwiceAndAllEndUpEvenlySpread() {
        Random random = new Random(Seed.get());
        NODES.forEach(this::start);
        for (int step = 1; step <= 3_000; step++) {
            int node = NODES.get(random.nextInt(NODES.size()));
            switch (random.nextInt(30)) {
                case 0 -> start(node);
                case 1 -> {
                    // A node stops its tasks when its lease expires, which is before it is fenced.
                    running.get(node).clear();
                    image = image.with(new MetadataRecord.NodeFenced(node, true));
                }
                case 2, 3 -> image = image.with(new MetadataRecord.NodeFenced(node, false));
                case 4 -> plan = tasks(step + 1, 1 + random.nextInt(9));
                case 5 -> draining.add(node);
                case 6 -> draining.clear();
                case 7, 8, 9, 10 -> running.get(node).retainAll(assigned(node));
                case 11, 12, 13, 14, 15, 16, 17, 18 -> running.get(node).addAll(assigned(node));
                default -> commit(node);
            }
            List<Part> all = running.values().stream().flatMap(Set::stream).toList();
            assertThat(all).as("step %d", step).doesNotHaveDuplicates();
            assertThat(all.stream().map(Part::version).distinct())
                    .as("step %d", step)
                    .hasSizeLessThan(2);
        }
        draining.clear();
        NODES.forEach(node -> image = image.with(new MetadataRecord.NodeFenced(node, false)));
        settle();
        assertThat(new TaskAssignment(image, workers).nodeByPart()).containsOnlyKeys(plan);
        IntSummaryStatistics counts =
                NODES.stream().mapToInt(node -> assigned(node).size()).summaryStatistics();
        assertThat(counts.getMax() - counts.getMin()).isLessThan(2);
    }
}
