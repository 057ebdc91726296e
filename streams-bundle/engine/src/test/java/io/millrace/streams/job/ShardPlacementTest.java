package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.job.ShardPlacement.Mode;
import io.millrace.streams.shard.Shard;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ShardPlacementTest {

    private static final JobSpec REST_JOB = new JobSpec("made", "WordCount", Map.of());
    private static final JobSpec WIDE = new JobSpec("wide", "WordCount", Map.of("num.stream.threads", "8"));

    /** The cluster metadata that all nodes share. */
    private final Map<String, Map<String, byte[]>> values = new HashMap<>();

    private final Set<Integer> live = new TreeSet<>();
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

    /** Runs two rounds: all live nodes register in the first, so the leader assigns to all of them in the second. */
    private void assign(List<JobSpec> restJobs, Map<Integer, JobSpec> files) {
        for (int round = 0; round < 2; round++) {
            live.forEach(node -> placement(node)
                    .registerAndAssign(
                            restJobs, files.containsKey(node) ? List.of(new Job(files.get(node), true)) : List.of()));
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
