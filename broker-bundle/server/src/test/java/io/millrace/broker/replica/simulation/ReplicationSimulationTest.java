package io.millrace.broker.replica.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ReplicaMove.Reason;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates one cluster with random faults per seed. {@code -Dseeds=10000} runs more seeds, {@code -Dseed=N} sets the
 * first.
 */
@Tag(Suite.SEEDED)
class ReplicationSimulationTest {

    private static final int LAST_EVENTS = 80;

    private final long first = Seed.get();

    @Test
    void acknowledgedRecordsSurviveAndReplicasConverge() {
        assertClean(ReplicationSimulation.modelLogs(Defect.NONE), LongStream.range(first, first + Seed.count(200)));
    }

    @Test
    void realLogsKeepWhatTheyMustThroughCompactionRetentionAndPowerLoss() {
        assertClean(ReplicationSimulation.REAL_LOGS, LongStream.range(first, first + Seed.count(30)));
    }

    @Test
    void realLogsConvergeAfterUncleanElections() {
        LongStream foundBugs = LongStream.of(785, 1866, 4509, 4865, 8690);
        assertClean(
                ReplicationSimulation.UNCLEAN_ELECTIONS,
                LongStream.concat(foundBugs, LongStream.range(first, first + Seed.count(30))));
    }

    @Test
    void tieredLogsLoseNothingThroughStoreFaultsAndUncleanElections() {
        assertClean(ReplicationSimulation.tiered(TierDefect.NONE), LongStream.range(first, first + Seed.count(30)));
    }

    @Test
    @Tag(Suite.SEARCH)
    void theTieredSeedsReachBootstrapsCutBacksAndOrphans() {
        Set<SimulatedTier.Event> missing = EnumSet.allOf(SimulatedTier.Event.class);
        for (long seed = 1; seed <= 200 && !missing.isEmpty(); seed++) {
            SimulatedCluster cluster =
                    ReplicationSimulation.tiered(TierDefect.NONE).create(seed, null);
            QuietLogging.run(cluster::run);
            missing.removeAll(((RealLogs) cluster.dataPlane).tier.events);
        }
        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag(Suite.SEARCH)
    void everyDefectOfTheRemoteTierIsFound(TierDefect defect) {
        assertThat(LongStream.range(0, 200)
                        .anyMatch(seed -> ReplicationSimulation.tiered(defect)
                                .run(seed, null)
                                .isPresent()))
                .isTrue();
    }

    private static void assertClean(ReplicationSimulation.Scenario scenario, LongStream seeds) {
        seeds.parallel()
                .filter(seed -> scenario.run(seed, null).isPresent())
                .findFirst()
                .ifPresent(seed -> {
                    List<String> events = new ArrayList<>();
                    Optional<Violation> violation = scenario.run(seed, events);
                    assertThat(violation)
                            .as(
                                    "seed %d, after %s",
                                    seed,
                                    String.join(
                                            "\n",
                                            events.subList(Math.max(0, events.size() - LAST_EVENTS), events.size())))
                            .isEmpty();
                });
    }

    /**
     * Without this, the test above would prove nothing. The seeds are fixed: other seeds may miss a rare defect, which
     * says nothing about the product.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag(Suite.SEARCH)
    void everyDefectIsFound(Defect defect) {
        int within = Defect.RARE.contains(defect) ? 10_000 : 1_000;
        assertThat(LongStream.range(0, within)
                        .parallel()
                        .anyMatch(seed -> ReplicationSimulation.modelLogs(defect)
                                .run(seed, null)
                                .isPresent()))
                .isTrue();
    }

    @Test
    void theBalancerMovesReplicasDuringTheFaults() {
        Set<Reason> missing = EnumSet.of(Reason.HEALING, Reason.DECOMMISSION, Reason.REPLICA_COUNT);
        for (long seed = 0; seed < 400 && !missing.isEmpty(); seed++) {
            SimulatedCluster cluster =
                    ReplicationSimulation.modelLogs(Defect.NONE).create(seed, null);
            if (cluster.balancer != null) {
                cluster.run();
                missing.removeAll(cluster.balancer.reasons);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void aSeedAlwaysProducesTheSameTrace() {
        for (ReplicationSimulation.Scenario scenario : List.of(
                ReplicationSimulation.modelLogs(Defect.NONE),
                ReplicationSimulation.REAL_LOGS,
                ReplicationSimulation.tiered(TierDefect.NONE))) {
            List<String> once = new ArrayList<>();
            List<String> again = new ArrayList<>();
            scenario.run(first, once);
            scenario.run(first, again);
            assertThat(once).hasSizeGreaterThan(LAST_EVENTS).isEqualTo(again);
        }
    }
}
