package io.millrace.streams.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.streams.shard.ShardAssignor.Demand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardAssignorTest {

    private static final int SHARDS = 6;

    @Test
    void assignmentsAreCompleteBalancedAndSticky() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Set<Integer> nodes = new TreeSet<>(Set.of(0));
            Map<String, Demand> demands = new TreeMap<>();
            Map<String, List<Integer>> assignment = Map.of();
            for (int step = 0; step < 30; step++) {
                Set<Integer> before = new HashSet<>(nodes);
                boolean leaves = nodes.size() > 1 && random.nextInt(3) == 0;
                if (leaves) {
                    nodes.remove(List.copyOf(nodes).get(random.nextInt(nodes.size())));
                } else if (random.nextBoolean()) {
                    nodes.add(random.nextInt(8));
                } else {
                    demands.put("job-" + random.nextInt(12), new Demand(SHARDS, Set.of()));
                }
                demands.replaceAll((_, demand) -> new Demand(demand.shards(), Set.copyOf(nodes)));
                Map<String, List<Integer>> next = ShardAssignor.assign(assignment, demands);
                String description =
                        "seed " + seed + ", step " + step + ": " + assignment + " -> " + next + " on " + nodes;
                assertThat(next.keySet()).as(description).isEqualTo(demands.keySet());
                next.values().forEach(shards -> {
                    assertThat(shards).as(description).hasSize(SHARDS).allMatch(nodes::contains);
                    assertThat(imbalance(shards, nodes)).as(description).isLessThanOrEqualTo(1);
                });
                if (leaves || nodes.equals(before)) {
                    assignment.forEach((job, shards) -> IntStream.range(0, SHARDS)
                            .filter(number -> nodes.contains(shards.get(number)))
                            .forEach(number -> assertThat(next.get(job).get(number))
                                    .as(description)
                                    .isEqualTo(shards.get(number))));
                }
                assignment = next;
            }
        }
    }

    private static int imbalance(List<Integer> shards, Set<Integer> nodes) {
        List<Integer> counts =
                nodes.stream().map(node -> Collections.frequency(shards, node)).toList();
        return Collections.max(counts) - Collections.min(counts);
    }

    @Test
    void singlePartitionJobsAreSpreadOverAllNodes() {
        Map<String, Demand> demands = IntStream.range(0, 9)
                .boxed()
                .collect(Collectors.toMap(job -> "job-" + job, _ -> new Demand(SHARDS, Set.of(1, 2, 3))));

        List<Integer> first = new ArrayList<>();
        ShardAssignor.assign(Map.of(), demands).values().forEach(shards -> first.add(shards.getFirst()));

        assertThat(first).containsExactlyInAnyOrder(1, 2, 3, 1, 2, 3, 1, 2, 3);
    }

    @Test
    void aJobIsAssignedOnlyToEligibleNodesAndStaysUnassignedWithoutAny() {
        Map<String, Demand> demands =
                new HashMap<>(Map.of("here", new Demand(2, Set.of(2)), "nowhere", new Demand(2, Set.of())));

        assertThat(ShardAssignor.assign(Map.of("here", List.of(1, 2), "gone", List.of(1, 1)), demands))
                .isEqualTo(Map.of("here", List.of(2, 2)));
    }

    @Test
    void transactionalIdsConflictOnlyForTheSameJobWithAnotherShardCount() {
        Shard shard = new Shard(1, 6);
        assertThat(shard.transactionalId("a", 0)).isEqualTo("a/6/1");
        assertThat(List.of("a-0", "a-12", "a/8/1")).allMatch(id -> shard.conflictsWith("a", id));
        assertThat(List.of("a/6/1", "a/6/0", "a-b-0", "ab-0", "b-0", "a-b/8/1", "a"))
                .noneMatch(id -> shard.conflictsWith("a", id));
        assertThat(Shard.ALL.conflictsWith("a", "a/6/1")).isTrue();
        assertThat(Shard.ALL.conflictsWith("a", "a-1")).isFalse();
    }
}
