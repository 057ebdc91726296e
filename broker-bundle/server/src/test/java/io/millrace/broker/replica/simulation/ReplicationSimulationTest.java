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
 * Simulates one cluster with random faults per seed. {@code -Dseeds=100000} runs more seeds, {@code -Dseed=N} sets the
 * first.
 */
@Tag(Suite.SEEDED)
class ReplicationSimulationTest {

    private static final int SEEDS = Seed.count(200);
    private static final int LAST_EVENTS = 80;

    private final long first = Seed.get();

    @Test
    void acknowledgedRecordsSurviveAndReplicasConverge() {
        LongStream.range(first, first + SEEDS)
                .parallel()
                .filter(seed ->
                        ReplicationSimulation.run(seed, Defect.NONE, null).isPresent())
                .findFirst()
                .ifPresent(seed -> {
                    List<String> events = new ArrayList<>();
                    Optional<Violation> violation = ReplicationSimulation.run(seed, Defect.NONE, events);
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
                        .anyMatch(seed ->
                                ReplicationSimulation.run(seed, defect, null).isPresent()))
                .isTrue();
    }

    @Test
    void theBalancerMovesReplicasDuringTheFaults() {
        Set<Reason> missing = EnumSet.of(Reason.HEALING, Reason.DECOMMISSION, Reason.REPLICA_COUNT);
        for (long seed = 0; seed < 400 && !missing.isEmpty(); seed++) {
            SimulatedCluster cluster = new SimulatedCluster(seed, Defect.NONE, null);
            if (cluster.balancer != null) {
                cluster.run();
                missing.removeAll(cluster.balancer.reasons);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void aSeedAlwaysProducesTheSameTrace() {
        List<String> once = new ArrayList<>();
        List<String> again = new ArrayList<>();
        ReplicationSimulation.run(first, Defect.NONE, once);
        ReplicationSimulation.run(first, Defect.NONE, again);
        assertThat(once).hasSizeGreaterThan(LAST_EVENTS).isEqualTo(again);
    }
}
