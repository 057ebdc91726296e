package io.millrace.broker.balance;

import static io.millrace.broker.balance.ModelCluster.spread;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Properties of the planner on random clusters. {@code -Dseeds=N} runs more of them. */
@Tag(Suite.SEEDED)
class BalancerPropertiesTest {

    private interface Property {
        void check(ModelCluster cluster, Random random);
    }

    private static void forRandomClusters(Property property) {
        long first = Seed.get();
        for (long seed = first; seed < first + Seed.count(20); seed++) {
            try {
                property.check(new ModelCluster(), new Random(new SplittableRandom(seed).nextLong()));
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** Assigns replicas at random, which leaves the nodes and racks uneven. */
    private static void createSkewed(ModelCluster cluster, Random random, int factor) {
        List<Integer> nodes = new ArrayList<>(cluster.image.nodes().live());
        List<PartitionState> placed = new ArrayList<>();
        for (int remaining = 1 + random.nextInt(40); remaining > 0; remaining--) {
            Collections.shuffle(nodes, random);
            placed.add(PartitionState.created(nodes.subList(0, factor)));
        }
        cluster.create(placed);
    }

    private static void setSizes(ModelCluster cluster, LongSupplier size) {
        for (TopicImage topic : cluster.image.topics()) {
            IntStream.range(0, topic.partitions())
                    .forEach(index -> cluster.sizes.put(new TopicPartition(topic.name(), index), size.getAsLong()));
        }
    }

    private static String racks(Random random, int nodes, String names) {
        StringBuilder racks = new StringBuilder();
        random.ints(nodes, 0, names.length()).forEach(index -> racks.append(names.charAt(index)));
        return racks.toString();
    }

    @Test
    void replicasAndLeadersEndWithinOneOfEachOtherWithNearlyTheFewestCopies() {
        forRandomClusters((cluster, random) -> {
            cluster.join("-".repeat(3 + random.nextInt(4)));
            int factor = 2 + random.nextInt(2);
            for (int topic = 0; topic < 4; topic++) {
                createSkewed(cluster, random, factor);
            }
            cluster.join("-".repeat(random.nextInt(4)));
            List<Long> before =
                    cluster.replicas().values().stream().sorted().toList().reversed();
            long total = before.stream().mapToLong(Long::longValue).sum();
            // The fullest nodes keep the remainder.
            long needed = IntStream.range(0, before.size())
                    .mapToLong(rank -> Math.max(
                            0, before.get(rank) - total / before.size() - (rank < total % before.size() ? 1 : 0)))
                    .sum();

            cluster.settle();

            assertThat(spread(cluster.replicas())).isLessThanOrEqualTo(1);
            assertThat(spread(cluster.preferredLeaders()))
                    .as("%s", cluster.preferredLeaders())
                    .isLessThanOrEqualTo(1);
            // A partition moves one replica at a time. If all partitions of the fullest node are moving, the planner
            // takes a replica from another node instead of waiting, and may have to give that node one back.
            boolean mostPartitionsMove = needed > cluster.states().size() * 3 / 4;
            long extra = mostPartitionsMove ? before.size() / 3 : 0;
            assertThat((long) cluster.copies).isBetween(needed, needed + extra);
        });
    }

    @Test
    void itConvergesWithRacksPinsAndSizesWhateverOrderTheMovesEndInAndThenStaysStill() {
        forRandomClusters((cluster, random) -> {
            cluster.join(racks(random, 3 + random.nextInt(4), "abc-"));
            for (int topic = 0; topic < 4; topic++) {
                createSkewed(cluster, random, 1 + random.nextInt(3));
            }
            cluster.pin(0);
            List<PartitionState> pinned = cluster.states(cluster.topic(0));
            setSizes(cluster, () -> 1L << random.nextInt(36));
            cluster.join(racks(random, random.nextInt(4), "abcd"));

            for (int round = 0; round < 10; round++) {
                cluster.plan();
                cluster.catchUp(random::nextBoolean);
            }
            cluster.settle();

            assertThat(cluster.states(cluster.topic(0))).isEqualTo(pinned);
            long racks = cluster.racks(cluster.image.nodes().live());
            for (int topic = 1; topic < 4; topic++) {
                assertThat(cluster.states(cluster.topic(topic)))
                        .allSatisfy(state -> assertThat(cluster.racks(state.replicas()))
                                .isEqualTo(Math.min(racks, state.replicas().size())));
            }
            assertThat((long) cluster.copies)
                    .isLessThanOrEqualTo(cluster.replicas().values().stream()
                            .mapToLong(Long::longValue)
                            .sum());
            assertThat(cluster.plan()).isFalse();
        });
    }

    @Test
    void aNewNodeGetsItsShareOfBytesAndFluctuatingSizesMoveNothingBack() {
        forRandomClusters((cluster, random) -> {
            cluster.join("---").create(60, 3).create(40, 2);
            setSizes(cluster, () -> random.nextInt(4) == 0 ? 20L << 30 : 1L << 20);
            cluster.join("--").settle();

            long mean =
                    cluster.bytes().values().stream().mapToLong(Long::longValue).sum() / 5;
            // A gap of one large partition cannot be narrowed.
            assertThat(spread(cluster.bytes())).isLessThanOrEqualTo(Math.max(mean / 5, 21L << 30));
            assertThat(spread(cluster.replicas())).isLessThanOrEqualTo(1);

            Map<TopicPartition, Long> base = Map.copyOf(cluster.sizes);
            int before = cluster.copies;
            for (int round = 0; round < 20; round++) {
                setSizes(cluster, () -> random.nextLong(100L << 20));
                base.forEach((partition, size) -> cluster.sizes.merge(partition, size, Long::sum));
                cluster.settle();
            }
            // A gap at the threshold may cause one more swap per node.
            assertThat(cluster.copies - before).isLessThanOrEqualTo(4);
        });
    }

    @Test
    void aDecommissionCopiesEachReplicaOfTheNodeOnceEvenIfItIsPinned() {
        forRandomClusters((cluster, random) -> {
            cluster.join(racks(random, 4 + random.nextInt(4), "abc-"));
            for (int topic = 0; topic < 4; topic++) {
                createSkewed(cluster, random, 1 + random.nextInt(3));
            }
            cluster.pin(0);
            cluster.conditions = Conditions.NONE;
            long hosted = cluster.replicas().get(2);

            cluster.commit(ClusterOperations.decommission(cluster.image, 2, Map.of()));
            cluster.settle();

            assertThat(cluster.replicas()).doesNotContainKey(2);
            assertThat(cluster.copies).isEqualTo(hosted);
        });
    }

    /** Prints the times that docs/benchmarks.md quotes. */
    @Test
    @Tag(Suite.TIMING)
    void aHundredNodesWithTwoHundredThousandPartitions() {
        ModelCluster cluster = new ModelCluster().join("abc".repeat(33));
        for (int topic = 0; topic < 20; topic++) {
            // One replica in each rack. Node ids run through the racks in turn.
            cluster.create(IntStream.range(topic * 10_000, (topic + 1) * 10_000)
                    .mapToObj(number -> PartitionState.created(IntStream.range(0, 3)
                            .mapToObj(slot -> 1 + (number + slot) % 3 + 3 * ((number / 3 + slot * (number / 99)) % 33))
                            .toList()))
                    .toList());
        }
        cluster.settle();
        report(cluster, "a node joins 99", () -> cluster.join("a"));
        assertThat(cluster.replicas().get(100)).isBetween(200_000L / 34, 200_000L / 34 + 1);
        report(
                cluster,
                "a node of 100 is decommissioned",
                () -> cluster.commit(ClusterOperations.decommission(cluster.image, 2, Map.of())));
        assertThat(cluster.replicas()).hasSize(99);
    }

    private static void report(ModelCluster cluster, String event, Runnable change) {
        change.run();
        cluster.copies = 0;
        cluster.longestRoundNanos = 0;
        cluster.planningNanos = 0;
        int rounds = cluster.settle();
        System.out.printf(
                "%s: %d copies in %d rounds, planned in %d ms of CPU time, longest round %d ms%n",
                event,
                cluster.copies,
                rounds,
                cluster.planningNanos / 1_000_000,
                cluster.longestRoundNanos / 1_000_000);
    }
}
