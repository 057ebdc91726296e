package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.cluster.Founding.Found;
import io.millrace.broker.cluster.Founding.Join;
import io.millrace.broker.cluster.Founding.Step;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link Founding} on nodes that start in any order, crash, lose their disks and are partitioned. Every probe, join
 * request and disk write is a step of its own, so any other event can come between two of them.
 */
@Tag(Suite.SEEDED)
class FoundingSimulationTest {

    private static final int RUNS = Seed.count(2_000);
    private static final int FAULTY_STEPS = 600;
    private static final int CALM_STEPS = 20_000;

    /** Planted defects, which show that the simulation can find a second cluster. */
    private enum Defect {
        NONE,
        ONE_ROUND,
        JOIN_WITHOUT_ANOTHER_ROUND
    }

    private enum Phase {
        DOWN,
        LISTENING,
        LOCATING,
        REQUESTING,
        WRITING,
        MEMBER
    }

    private static final class Node {
        final String address;
        /** The cluster id on its disk; null if it is empty. */
        String disk;

        Phase phase = Phase.DOWN;
        String token;
        Founding founding;
        SortedMap<String, SeedState> round = new TreeMap<>();
        /** The leader's address while requesting; the cluster id while writing. */
        String pending;

        int side;
        int speed = 1;

        Node(String address) {
            this.address = address;
        }
    }

    private static final class Simulation {
        final Random random;
        final Defect defect;
        final List<Node> nodes = new ArrayList<>();
        final List<String> seeds;
        int ids;
        boolean isSplit;

        Simulation(long seed, Defect defect) {
            this.random = new Random(new Random(seed).nextLong());
            this.defect = defect;
            int count = List.of(2, 3, 3, 3, 4).get(random.nextInt(5));
            IntStream.range(0, count + random.nextInt(3)).forEach(index -> nodes.add(new Node("n" + index)));
            this.seeds = nodes.stream().limit(count).map(node -> node.address).toList();
        }

        Simulation withFaults() {
            boolean hasPartitions = random.nextInt(4) == 0;
            int wipes = 2 + random.nextInt(6);
            for (int step = 0; step < FAULTY_STEPS; step++) {
                Node node = nodes.get(random.nextInt(nodes.size()));
                int dice = random.nextInt(100);
                if (dice < 1) {
                    node.phase = Phase.DOWN;
                } else if (dice < wipes && node.disk != null) {
                    node.phase = Phase.DOWN;
                    node.disk = null;
                } else if (dice == 9 && hasPartitions) {
                    node.side = random.nextInt(4) / 3;
                } else if (dice > 85) {
                    // A node stalls while others run many steps.
                    node.speed = List.of(0, 0, 1, 1, 8).get(random.nextInt(5));
                } else {
                    IntStream.range(0, node.speed).forEach(_ -> advance(node));
                }
            }
            return this;
        }

        /** Returns whether all nodes become members once the faults end. */
        boolean settles() {
            nodes.forEach(node -> node.side = 0);
            for (int step = 0; step < CALM_STEPS; step++) {
                advance(nodes.get(random.nextInt(nodes.size())));
                if (nodes.stream().allMatch(node -> node.phase == Phase.MEMBER)) {
                    return true;
                }
            }
            return false;
        }

        void advance(Node node) {
            switch (node.phase) {
                case DOWN -> start(node);
                case LISTENING -> probe(node, round -> decide(node, round));
                case LOCATING -> probe(node, Founding::locate);
                case REQUESTING -> {
                    Node leader = node(node.pending);
                    if (reaches(node, leader) && leader.phase == Phase.MEMBER) {
                        node.pending = leader.disk;
                        node.phase = Phase.WRITING;
                    } else {
                        start(node);
                    }
                }
                case WRITING -> {
                    node.disk = node.pending;
                    node.phase = Phase.MEMBER;
                    isSplit |= clustersOfSeeds() > 1;
                }
                case MEMBER -> {}
            }
        }

        Step decide(Node node, SortedMap<String, SeedState> round) {
            Step step = node.founding.next(round);
            return defect == Defect.ONE_ROUND ? node.founding.next(round) : step;
        }

        void start(Node node) {
            node.phase = node.disk == null ? Phase.LISTENING : Phase.MEMBER;
            node.token = "token-" + ids++;
            node.founding = new Founding(seeds, node.token);
            node.round = new TreeMap<>();
        }

        /** Asks one seed, or acts on a complete round. */
        void probe(Node node, Function<SortedMap<String, SeedState>, Step> decision) {
            List<String> open =
                    seeds.stream().filter(seed -> !node.round.containsKey(seed)).toList();
            if (!open.isEmpty()) {
                String seed = open.get(random.nextInt(open.size()));
                node.round.put(seed, state(node, node(seed)));
                return;
            }
            Step step = decision.apply(node.round);
            node.round = new TreeMap<>();
            if (step instanceof Found) {
                node.pending = "cluster-" + ids++;
                node.phase = Phase.WRITING;
            } else if (step instanceof Join(SeedState.Joinable member)) {
                node.pending = member.leader();
                node.phase = node.phase == Phase.LOCATING || defect == Defect.JOIN_WITHOUT_ANOTHER_ROUND
                        ? Phase.REQUESTING
                        : Phase.LOCATING;
            } else if (node.phase == Phase.LOCATING) {
                start(node);
            }
        }

        SeedState state(Node asking, Node asked) {
            if (reaches(asking, asked) && asked.phase == Phase.LISTENING) {
                return new SeedState.Empty(asked.token, seeds, "");
            }
            if (!reaches(asking, asked) || asked.phase != Phase.MEMBER) {
                return new SeedState.Unreachable("no response");
            }
            // The leader can be any member, also one that is not a seed.
            List<Node> members =
                    nodes.stream().filter(node -> asked.disk.equals(node.disk)).toList();
            return random.nextInt(10) == 0
                    ? new SeedState.Leaderless(asked.disk, "election")
                    : new SeedState.Joinable(asked.disk, members.get(random.nextInt(members.size())).address, false);
        }

        boolean reaches(Node one, Node other) {
            return one.side == other.side;
        }

        Node node(String address) {
            return nodes.get(Integer.parseInt(address.substring(1)));
        }

        long clustersOfSeeds() {
            return seeds.stream()
                    .map(seed -> node(seed).disk)
                    .filter(Objects::nonNull)
                    .distinct()
                    .count();
        }
    }

    private static LongStream runs() {
        return LongStream.range(0, RUNS).map(run -> Seed.get() * 1_000_003 + run);
    }

    @Test
    void theSeedsNeverHoldTwoClustersAndAllNodesJoinOnceTheFaultsEnd() {
        runs().forEach(seed -> {
            Simulation simulation = new Simulation(seed, Defect.NONE).withFaults();
            assertThat(simulation.settles()).as("run %d settles", seed).isTrue();
            assertThat(simulation.isSplit).as("run %d has two clusters", seed).isFalse();
        });
    }

    @Test
    void foundingAfterOneRoundWouldMakeTwoClusters() {
        assertOnlyTheDefectSplits(Defect.ONE_ROUND, 2206);
    }

    @Test
    void joiningWithoutAnotherRoundWouldMakeTwoClusters() {
        assertOnlyTheDefectSplits(Defect.JOIN_WITHOUT_ANOTHER_ROUND, 984);
    }

    /** @param seed of a run that exposes the defect; search for another one after a change to the simulation */
    private static void assertOnlyTheDefectSplits(Defect defect, long seed) {
        assertThat(new Simulation(seed, defect).withFaults().isSplit).isTrue();
        assertThat(new Simulation(seed, Defect.NONE).withFaults().isSplit).isFalse();
    }
}
