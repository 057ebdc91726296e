package io.millrace.streams.place;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.streams.place.Places.Wish;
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

class PlacesTest {

    private static final int SHARES = 6;

    @Test
    void everyShareHasOneNodeAndOnlyWhatMustMoves() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Set<Integer> nodes = new TreeSet<>(Set.of(0));
            Map<String, Wish> wishes = new TreeMap<>();
            Map<String, List<Integer>> places = Map.of();
            for (int step = 0; step < 30; step++) {
                Set<Integer> before = new HashSet<>(nodes);
                boolean leaves = nodes.size() > 1 && random.nextInt(3) == 0;
                if (leaves) {
                    nodes.remove(List.copyOf(nodes).get(random.nextInt(nodes.size())));
                } else if (random.nextBoolean()) {
                    nodes.add(random.nextInt(8));
                } else {
                    wishes.put("job-" + random.nextInt(12), new Wish(SHARES, Set.of()));
                }
                wishes.replaceAll((_, wish) -> new Wish(wish.shares(), Set.copyOf(nodes)));
                Map<String, List<Integer>> next = Places.of(places, wishes);
                String told = "seed " + seed + ", step " + step + ": " + places + " -> " + next + " on " + nodes;
                assertThat(next.keySet()).as(told).isEqualTo(wishes.keySet());
                next.values().forEach(shares -> {
                    assertThat(shares).as(told).hasSize(SHARES).allMatch(nodes::contains);
                    assertThat(spread(shares, nodes)).as(told).isLessThanOrEqualTo(1);
                });
                if (leaves || nodes.equals(before)) {
                    places.forEach((job, shares) -> IntStream.range(0, SHARES).filter(number -> nodes.contains(shares.get(number)))
                            .forEach(number -> assertThat(next.get(job).get(number)).as(told).isEqualTo(shares.get(number))));
                }
                places = next;
            }
        }
    }

    private static int spread(List<Integer> shares, Set<Integer> nodes) {
        List<Integer> counts = nodes.stream().map(node -> Collections.frequency(shares, node)).toList();
        return Collections.max(counts) - Collections.min(counts);
    }

    @Test
    void jobsOfOnePartitionAreOnAllNodes() {
        Map<String, Wish> wishes = IntStream.range(0, 9).boxed().collect(Collectors.toMap(job -> "job-" + job, _ -> new Wish(SHARES, Set.of(1, 2, 3))));

        List<Integer> first = new ArrayList<>();
        Places.of(Map.of(), wishes).values().forEach(shares -> first.add(shares.getFirst()));

        assertThat(first).containsExactlyInAnyOrder(1, 2, 3, 1, 2, 3, 1, 2, 3);
    }

    @Test
    void aJobGoesOnlyToNodesThatCanDoItAndWaitsIfThereAreNone() {
        Map<String, Wish> wishes = new HashMap<>(Map.of("here", new Wish(2, Set.of(2)), "nowhere", new Wish(2, Set.of())));

        assertThat(Places.of(Map.of("here", List.of(1, 2), "gone", List.of(1, 1)), wishes)).isEqualTo(Map.of("here", List.of(2, 2)));
    }

    @Test
    void idsOfAnotherDivisionAreRivalsAndThoseOfOtherJobsAreNot() {
        Share share = new Share(1, 6);
        assertThat(share.transactionalId("a", 0)).isEqualTo("a/6/1");
        assertThat(List.of("a-0", "a-12", "a/8/1")).allMatch(id -> share.isRival("a", id));
        assertThat(List.of("a/6/1", "a/6/0", "a-b-0", "ab-0", "b-0", "a-b/8/1", "a")).noneMatch(id -> share.isRival("a", id));
        assertThat(Share.ALL.isRival("a", "a/6/1")).isTrue();
        assertThat(Share.ALL.isRival("a", "a-1")).isFalse();
    }
}
