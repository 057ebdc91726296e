package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.job.Placement.Part;
import io.millrace.streams.place.Share;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PlacementTest {

    private static final JobSpec MADE = new JobSpec("made", "WordCount", Map.of());
    private static final JobSpec WIDE = new JobSpec("wide", "WordCount", Map.of("num.stream.threads", "8"));

    /** The cluster metadata that all nodes share. */
    private final Map<String, Map<String, byte[]>> values = new HashMap<>();
    private final Set<Integer> live = new TreeSet<>();
    private boolean shared = true;

    /** One node's view of the cluster. The live node with the lowest id has all leader roles. */
    private record View(PlacementTest all, int id) implements Cluster {

        @Override
        public boolean isShared() {
            return all.shared;
        }

        @Override
        public List<ClusterNode> nodes() {
            Set<Integer> known = new TreeSet<>(Set.of(1, 2, 3));
            return known.stream().map(node -> new ClusterNode(node, "node-" + node, all.live.contains(node))).toList();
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
            return () -> { };
        }
    }

    private Placement of(int node) {
        return new Placement(new View(this, node), () -> node);
    }

    /** Runs two rounds: all live nodes register in the first, so the leader assigns to all of them in the second. */
    private void decide(List<JobSpec> made, Map<Integer, JobSpec> files) {
        for (int round = 0; round < 2; round++) {
            live.forEach(node -> of(node).decide(made, files.containsKey(node) ? List.of(new Job(files.get(node), true)) : List.of()));
        }
    }

    private Set<Share> own(int node, String job) {
        return of(node).own(job, true).orElseThrow();
    }

    @Test
    void eachShareIsWithOneNodeAndMovesOnlyIfThatIsGone() {
        live.addAll(Set.of(1, 2, 3));
        assertThat(of(1).own("made", true)).isEmpty();
        decide(List.of(MADE, WIDE), Map.of());
        Set<Share> all = new HashSet<>();
        live.forEach(node -> all.addAll(own(node, "made")));
        assertThat(all).hasSize(6);
        assertThat(own(1, "wide").size() + own(2, "wide").size() + own(3, "wide").size()).isEqualTo(8);
        Set<Share> second = own(2, "made");
        assertThat(second).hasSize(2);

        live.remove(1);
        decide(List.of(MADE), Map.of());
        assertThat(own(2, "made")).hasSize(3).containsAll(second);
        assertThat(own(1, "made")).isEmpty();
        assertThat(of(2).own("wide", true)).as("a job that was deleted").isEmpty();
    }

    @Test
    void aJobThatIsNotDividedIsOnOneNode() {
        live.addAll(Set.of(1, 2, 3));
        decide(List.of(MADE), Map.of());
        assertThat(live.stream().map(node -> of(node).own("made", false).orElseThrow()).filter(shares -> !shares.isEmpty()).toList()).containsExactly(Set.of(Share.ALL));
    }

    @Test
    void aJobOfAFileIsWhereTheFileIs() {
        live.addAll(Set.of(1, 2, 3));
        decide(List.of(), Map.of(2, MADE, 3, MADE));
        assertThat(own(1, "made")).isEmpty();
        assertThat(own(2, "made")).hasSize(3);
        decide(List.of(MADE), Map.of(2, MADE));
        assertThat(own(2, "made")).as("its file defines a different job of that name").isEmpty();
    }

    @Test
    void whoIsCutOffGoesOnWithItsShares() {
        live.addAll(Set.of(1, 2, 3));
        Placement third = of(3);
        assertThat(third.part(Part.NOTHING)).isEqualTo(Part.SHARES);
        live.remove(3);
        assertThat(third.part(Part.SHARES)).isEqualTo(Part.SHARES);
        assertThat(third.part(Part.NOTHING)).as("after a start").isEqualTo(Part.NOTHING);
    }

    @Test
    void aNodeThatIsAloneDoesAllUntilItSharesIt() {
        shared = false;
        live.add(1);
        assertThat(of(1).part(Part.NOTHING)).isEqualTo(Part.ALL);
        shared = true;
        assertThat(of(1).part(Part.ALL)).isEqualTo(Part.SHARES);
    }
}
