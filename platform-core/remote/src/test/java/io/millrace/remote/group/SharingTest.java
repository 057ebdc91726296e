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
class SharingTest {

    private static final int STEPS = 300;

    /** A node as the group sees it. */
    private static final class Node {

        private Set<Part> own = Set.of();
        private final Set<Part> does = new HashSet<>();
        private boolean works;

        Member tell(int id) {
            Set<Part> ending = new HashSet<>(does);
            ending.removeAll(own);
            return new Member(id, "h:1", "m", "configs", works, own, ending);
        }
    }

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Integer> works = new TreeMap<>();
    private final Map<String, Long> versions = new HashMap<>();
    private int names;

    private static List<Long> seeds() {
        long first = Seed.get();
        return IntStream.range(0, 100).mapToObj(i -> first + i).toList();
    }

    private Set<Part> plan() {
        return works.entrySet().stream().flatMap(work -> IntStream.range(0, work.getValue()).mapToObj(number -> new Part(work.getKey(), versions.get(work.getKey()), number)))
                .collect(Collectors.toSet());
    }

    private void rebalance() {
        Map<String, Member> members = new HashMap<>();
        nodes.forEach((name, node) -> members.put(name, node.tell(-1)));
        Round.Shared shared = Leader.decide(nodes.keySet().iterator().next(), plan(), members);
        nodes.forEach((name, node) -> node.own = shared.rounds().get(name).own());
    }

    private void begin() {
        nodes.values().forEach(node -> {
            node.works = true;
            node.does.addAll(node.own);
        });
    }

    private void end() {
        nodes.values().forEach(node -> node.does.retainAll(node.own));
    }

    private void onceEach() {
        List<Part> done = nodes.values().stream().flatMap(node -> node.does.stream()).toList();
        assertThat(done).doesNotHaveDuplicates();
        Map<String, Set<Long>> running = new HashMap<>();
        done.forEach(part -> running.computeIfAbsent(part.work(), _ -> new HashSet<>()).add(part.version()));
        assertThat(running.values()).allSatisfy(of -> assertThat(of).hasSize(1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noPartIsDoneTwiceAndInTheEndAllAreDoneEvenly(long seed) {
        Random random = new Random(seed);
        nodes.put("n" + names++, new Node());
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(8)) {
                case 0 -> nodes.put("n" + names++, new Node());
                case 1 -> {
                    if (nodes.size() > 1) {
                        nodes.remove(new ArrayList<>(nodes.keySet()).get(random.nextInt(nodes.size())));
                    }
                }
                case 2 -> {
                    String work = "w" + random.nextInt(5);
                    works.put(work, random.nextInt(8));
                    versions.merge(work, 1L, Long::sum);
                }
                case 3 -> works.remove("w" + random.nextInt(5));
                case 4, 5 -> rebalance();
                case 6 -> begin();
                default -> end();
            }
            onceEach();
        }
        for (int round = 0; round < 5; round++) {
            begin();
            rebalance();
            end();
            onceEach();
        }
        begin();
        assertThat(nodes.values().stream().flatMap(node -> node.does.stream()).collect(Collectors.toSet())).isEqualTo(plan());
        List<Integer> loads = nodes.values().stream().map(node -> node.does.size()).sorted().toList();
        assertThat(loads.getLast() - loads.getFirst()).isLessThanOrEqualTo(1);
    }

    @Test
    void whoLosesAMemberKeepsWhatItDoes() {
        works.put("orders", 60);
        versions.put("orders", 7L);
        for (String name : List.of("a", "b", "c")) {
            nodes.put(name, new Node());
        }
        begin();
        rebalance();
        begin();
        Set<Part> before = Set.copyOf(nodes.get("a").does);
        nodes.remove("b");
        rebalance();
        assertThat(nodes.get("a").own).hasSize(30).containsAll(before);
    }

    @Test
    void whoeverHasItsConnectorsElsewhereIsToldSoAndHasNoPart() {
        Member leader = new Member(0, "h:1", "m", "configs", true, Set.of(), Set.of());
        Member stranger = new Member(-1, "h:2", "m", "others", true, Set.of(), Set.of());
        Round.Shared shared = Leader.decide("a", Set.of(new Part("w", 1, 0)), Map.of("a", leader, "b", stranger));
        assertThat(shared.rounds().get("b").refusal()).contains("configs").contains("others").contains("group.id");
        assertThat(shared.rounds().get("a").own()).hasSize(1);
    }
}
