package io.millrace.remote.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes join, die and are slow to stop their parts, while work is added, changed and removed. */
@Tag(Suite.SEEDED)
class StickyAssignorTest {

    private static final int STEPS = 300;

    /** A node as the group sees it. */
    private static final class Node {

        private Set<Part> assigned = Set.of();
        private final Set<Part> running = new HashSet<>();
        private boolean ready;

        Member metadata(int id) {
            Set<Part> ending = new HashSet<>(running);
            ending.removeAll(assigned);
            return new Member(id, "h:1", "m", "configs", ready, assigned, ending);
        }
    }

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Integer> partCounts = new TreeMap<>();
    private final Map<String, Long> versions = new HashMap<>();
    private int nextNodeNumber;

    private static List<Long> seeds() {
        long first = Seed.get();
        return IntStream.range(0, 100).mapToObj(i -> first + i).toList();
    }

    private Set<Part> plan() {
        return partCounts.entrySet().stream()
                .flatMap(work -> IntStream.range(0, work.getValue())
                        .mapToObj(number -> new Part(work.getKey(), versions.get(work.getKey()), number)))
                .collect(Collectors.toSet());
    }

    private void rebalance() {
        Map<String, Member> members = new HashMap<>();
        nodes.forEach((name, node) -> members.put(name, node.metadata(-1)));
        Assignment.Result result = GroupLeader.assign(nodes.keySet().iterator().next(), plan(), members);
        nodes.forEach(
                (name, node) -> node.assigned = result.assignments().get(name).own());
    }

    private void startAssigned() {
        nodes.values().forEach(node -> {
            node.ready = true;
            node.running.addAll(node.assigned);
        });
    }

    private void stopRevoked() {
        nodes.values().forEach(node -> node.running.retainAll(node.assigned));
    }

    private void assertNoOverlap() {
        List<Part> active =
                nodes.values().stream().flatMap(node -> node.running.stream()).toList();
        assertThat(active).doesNotHaveDuplicates();
        Map<String, Set<Long>> running = new HashMap<>();
        active.forEach(part ->
                running.computeIfAbsent(part.work(), _ -> new HashSet<>()).add(part.version()));
        assertThat(running.values())
                .allSatisfy(versionsOfWork -> assertThat(versionsOfWork).hasSize(1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noPartRunsTwiceAndTheAssignmentConvergesToBalance(long seed) {
        Random random = new Random(seed);
        nodes.put("n" + nextNodeNumber++, new Node());
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(8)) {
                case 0 -> nodes.put("n" + nextNodeNumber++, new Node());
                case 1 -> {
                    if (nodes.size() > 1) {
                        nodes.remove(new ArrayList<>(nodes.keySet()).get(random.nextInt(nodes.size())));
                    }
                }
                case 2 -> {
                    String work = "w" + random.nextInt(5);
                    partCounts.put(work, random.nextInt(8));
                    versions.merge(work, 1L, Long::sum);
                }
                case 3 -> partCounts.remove("w" + random.nextInt(5));
                case 4, 5 -> rebalance();
                case 6 -> startAssigned();
                default -> stopRevoked();
            }
            assertNoOverlap();
        }
        for (int round = 0; round < 5; round++) {
            startAssigned();
            rebalance();
            stopRevoked();
            assertNoOverlap();
        }
        startAssigned();
        assertThat(nodes.values().stream()
                        .flatMap(node -> node.running.stream())
                        .collect(Collectors.toSet()))
                .isEqualTo(plan());
        List<Integer> loads = nodes.values().stream()
                .map(node -> node.running.size())
                .sorted()
                .toList();
        assertThat(loads.getLast() - loads.getFirst()).isLessThanOrEqualTo(1);
    }

    @Test
    void survivorsKeepTheirPartsWhenAMemberLeaves() {
        partCounts.put("orders", 60);
        versions.put("orders", 7L);
        for (String name : List.of("a", "b", "c")) {
            nodes.put(name, new Node());
        }
        startAssigned();
        rebalance();
        startAssigned();
        Set<Part> before = Set.copyOf(nodes.get("a").running);
        nodes.remove("b");
        rebalance();
        assertThat(nodes.get("a").assigned).hasSize(30).containsAll(before);
    }

    @Test
    void aMemberWithAnotherConfigTopicIsRejected() {
        Member leader = new Member(0, "h:1", "m", "configs", true, Set.of(), Set.of());
        Member mismatched = new Member(-1, "h:2", "m", "others", true, Set.of(), Set.of());
        Assignment.Result result =
                GroupLeader.assign("a", Set.of(new Part("w", 1, 0)), Map.of("a", leader, "b", mismatched));
        assertThat(result.assignments().get("b").refusal())
                .contains("configs")
                .contains("others")
                .contains("group.id");
        assertThat(result.assignments().get("a").own()).hasSize(1);
    }
}
