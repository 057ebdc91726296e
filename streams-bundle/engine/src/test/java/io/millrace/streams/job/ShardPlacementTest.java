package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.job.ShardPlacement.Mode;
import io.millrace.streams.shard.Shard;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShardPlacementTest {

    private static final JobSpec REST_JOB = new JobSpec("made", "WordCount", Map.of());
    private static final JobSpec WIDE = new JobSpec("wide", "WordCount", Map.of("num.stream.threads", "8"));

    /** The cluster metadata that all nodes share. */
    private final Map<String, Map<String, byte[]>> values = new HashMap<>();

    private final Set<Integer> live = new TreeSet<>();
    private final Set<Integer> draining = new TreeSet<>();
    private boolean shared = true;

    /** One node's view of the cluster. The live node with the lowest id has all leader roles. */
    private record View(ShardPlacementTest all, int id) implements Cluster {

        @Override
        public boolean isShared() {
            return all.shared;
        }

        @Override
        public List<ClusterNode> nodes() {
            Set<Integer> known = new TreeSet<>(Set.of(1, 2, 3));
            return known.stream()
                    .map(node -> new ClusterNode(node, "node-" + node, all.live.contains(node)))
                    .toList();
        }

        @Override
        public Map<String, byte[]> values(String kind) {
            return Map.copyOf(all.values.getOrDefault(kind, Map.of()));
        }

        @Override
        public void put(String kind, String name, byte[] value) {
            Map<String, byte[]> known = all.values.computeIfAbsent(kind, _ -> new TreeMap<>());
            if (value == null) {
                known.remove(name);
            } else {
                known.put(name, value);
            }
        }

        @Override
        public boolean has(String duty) {
            return all.live.stream().findFirst().filter(node -> node == id).isPresent();
        }

        @Override
        public Set<Integer> drainingNodes() {
            return all.draining;
        }

        @Override
        public ClusterNode holder(String duty) {
            return null;
        }

        @Override
        public Subscription onChange(Runnable changed) {
            return () -> {};
        }
    }

    private ShardPlacement placement(int node) {
        return new ShardPlacement(new View(this, node), () -> node);
    }

    /** Runs three rounds: the nodes register, the leader sets targets that they are ready for, and the shards move. */
    private void assign(List<JobSpec> restJobs, Map<Integer, JobSpec> files) {
        for (int round = 0; round < 3; round++) {
            for (int node : live) {
                ShardPlacement placement = placement(node);
                for (String job : List.of("made", "wide")) {
                    IncomingShards incoming = placement.incomingShards(job);
                    incoming.setReady(incoming.get());
                }
                placement.registerAndAssign(
                        restJobs, files.containsKey(node) ? List.of(new Job(files.get(node), true)) : List.of());
            }
        }
    }

    @Test
    void theFirstNodeKeepsEachShardUntilTheJoiningNodeHasWarmedItUp() {
        shared = false;
        live.add(1);
        ShardPlacement first = placement(1);
        first.mode(Mode.NONE);
        shared = true;
        live.add(2);
        ShardPlacement second = placement(2);
        second.registerAndAssign(List.of(REST_JOB), List.of());
        first.registerAndAssign(List.of(REST_JOB), List.of());
        assertThat(shardsOf(1, "made")).hasSize(6);
        IncomingShards incoming = second.incomingShards("made");
        assertThat(incoming.get()).hasSize(3);

        Set<Shard> warm = Set.of(incoming.get().iterator().next());
        incoming.setReady(warm);
        second.registerAndAssign(List.of(REST_JOB), List.of());
        first.registerAndAssign(List.of(REST_JOB), List.of());
        assertThat(shardsOf(2, "made")).isEqualTo(warm);
        assertThat(incoming.get()).hasSize(2);

        live.remove(1);
        second.registerAndAssign(List.of(REST_JOB), List.of());
        assertThat(shardsOf(2, "made")).as("after the owner has failed").hasSize(6);
        assertThat(incoming.get()).isEmpty();
    }

    @Test
    void aDrainingNodeKeepsEachShardUntilAnotherHasWarmedItUp() {
        live.addAll(Set.of(1, 2));
        assign(List.of(REST_JOB), Map.of());
        draining.add(2);
        ShardPlacement first = placement(1);
        first.registerAndAssign(List.of(REST_JOB), List.of());
        IncomingShards incoming = first.incomingShards("made");
        assertThat(shardsOf(2, "made")).hasSize(3).isEqualTo(incoming.get());

        incoming.setReady(incoming.get());
        first.registerAndAssign(List.of(REST_JOB), List.of());
        assertThat(shardsOf(1, "made")).hasSize(6);

        draining.clear();
        assign(List.of(REST_JOB), Map.of());
        assertThat(shardsOf(2, "made")).as("after the maintenance").hasSize(3);
    }

    @Test
    void aDrainingNodeKeepsTheShardsThatNoOtherNodeCanRun() {
        live.addAll(Set.of(1, 2));
        draining.add(2);

        assign(List.of(), Map.of(2, REST_JOB));

        assertThat(shardsOf(2, "made")).hasSize(6);
    }

    @Test
    void aNodeOfAnOlderReleaseGetsItsShardsWithoutAWarmUp() {
        live.add(1);
        assign(List.of(REST_JOB), Map.of());
        live.add(2);
        values.get("job-workers").put("2", "shares".getBytes(StandardCharsets.UTF_8));

        placement(1).registerAndAssign(List.of(REST_JOB), List.of());

        assertThat(shardsOf(2, "made")).hasSize(3);
    }

    /** Nodes fail, return, finish warm-ups and synchronize in a random order. */
    @Tag(Suite.SEEDED)
    @Test
    void aShardLeavesALiveNodeOnlyForOneThatReportedItWarmAndEndsUpBalanced() {
        Random random = new Random(Seed.get());
        for (int run = 0; run < Seed.count(30); run++) {
            values.clear();
            live.addAll(Set.of(1, 2, 3));
            assign(List.of(REST_JOB), Map.of());
            Map<Integer, ShardPlacement> nodes = Map.of(1, placement(1), 2, placement(2), 3, placement(3));
            Map<Integer, Set<Shard>> warmed = Map.of(1, new HashSet<>(), 2, new HashSet<>(), 3, new HashSet<>());
            Map<Integer, IncomingShards> runs = new HashMap<>();
            for (int step = 0; step < 100; step++) {
                int node = 1 + random.nextInt(3);
                if (!live.contains(node) || live.size() > 1 && random.nextInt(6) == 0) {
                    if (!live.add(node)) {
                        live.remove(node);
                    }
                    continue;
                }
                IncomingShards incoming =
                        runs.computeIfAbsent(node, _ -> nodes.get(node).incomingShards("made"));
                warmed.get(node).retainAll(incoming.get());
                incoming.get().stream()
                        .sorted()
                        .filter(_ -> random.nextInt(3) == 0)
                        .forEach(warmed.get(node)::add);
                incoming.setReady(warmed.get(node));
                Set<Shard> running = new HashSet<>();
                Map<Integer, Set<Shard>> before = new HashMap<>();
                live.forEach(other -> before.put(other, shardsOf(other, "made")));
                before.values().forEach(running::addAll);

                nodes.get(node).registerAndAssign(List.of(REST_JOB), List.of());

                for (int other : live) {
                    Set<Shard> taken = new HashSet<>(shardsOf(other, "made"));
                    taken.removeAll(before.get(other));
                    taken.retainAll(running);
                    assertThat(warmed.get(other).containsAll(taken)).isTrue();
                }
            }
            assign(List.of(REST_JOB), Map.of());
            live.forEach(node -> assertThat(shardsOf(node, "made")).hasSize(6 / live.size()));
        }
    }

    private Set<Shard> shardsOf(int node, String job) {
        return placement(node).assignedShards(job, true).orElseThrow();
    }

    @Test
    void eachShardHasOneNodeAndMovesOnlyWhenThatNodeIsDown() {
        live.addAll(Set.of(1, 2, 3));
        assertThat(placement(1).assignedShards("made", true)).isEmpty();
        assign(List.of(REST_JOB, WIDE), Map.of());
        Set<Shard> all = new HashSet<>();
        live.forEach(node -> all.addAll(shardsOf(node, "made")));
        assertThat(all).hasSize(6);
        assertThat(shardsOf(1, "wide").size()
                        + shardsOf(2, "wide").size()
                        + shardsOf(3, "wide").size())
                .isEqualTo(8);
        Set<Shard> second = shardsOf(2, "made");
        assertThat(second).hasSize(2);

        live.remove(1);
        assign(List.of(REST_JOB), Map.of());
        assertThat(shardsOf(2, "made")).hasSize(3).containsAll(second);
        assertThat(shardsOf(1, "made")).isEmpty();
        assertThat(placement(2).assignedShards("wide", true))
                .as("a job that was deleted")
                .isEmpty();
    }

    @Test
    void anUnshardedJobRunsOnOneNode() {
        live.addAll(Set.of(1, 2, 3));
        assign(List.of(REST_JOB), Map.of());
        assertThat(live.stream()
                        .map(node ->
                                placement(node).assignedShards("made", false).orElseThrow())
                        .filter(shards -> !shards.isEmpty())
                        .toList())
                .containsExactly(Set.of(Shard.ALL));
    }

    @Test
    void aJobDefinedInAFileRunsOnTheNodesThatHaveTheFile() {
        live.addAll(Set.of(1, 2, 3));
        assign(List.of(), Map.of(2, REST_JOB, 3, REST_JOB));
        assertThat(shardsOf(1, "made")).isEmpty();
        assertThat(shardsOf(2, "made")).hasSize(3);
        assign(List.of(REST_JOB), Map.of(2, REST_JOB));
        assertThat(shardsOf(2, "made"))
                .as("its file defines a different job of that name")
                .isEmpty();
    }

    @Test
    void aDisconnectedNodeKeepsRunningItsShards() {
        live.addAll(Set.of(1, 2, 3));
        ShardPlacement third = placement(3);
        assertThat(third.mode(Mode.NONE)).isEqualTo(Mode.SHARDED);
        live.remove(3);
        assertThat(third.mode(Mode.SHARDED)).isEqualTo(Mode.SHARDED);
        assertThat(third.mode(Mode.NONE)).as("after a start").isEqualTo(Mode.NONE);
    }

    @Test
    void aStandaloneNodeRunsAllJobsUntilItIsInACluster() {
        shared = false;
        live.add(1);
        assertThat(placement(1).mode(Mode.NONE)).isEqualTo(Mode.STANDALONE);
        shared = true;
        assertThat(placement(1).mode(Mode.STANDALONE)).isEqualTo(Mode.SHARDED);
    }
}
