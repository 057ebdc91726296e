package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the simulation with different faults for each seed. {@code -Dseeds=100000} runs more seeds, and {@code -Dseed=N}
 * sets the first one.
 */
@Tag(Suite.SEEDED)
class RaftSimulationTest {

    private static final int SEEDS = Seed.count(200);
    private static final int LAST_EVENTS = 80;

    private final long first = Seed.get();

    @Test
    void safetyHoldsUnderFaultsAndTheClusterRecovers() {
        LongStream.range(first, first + SEEDS)
                .parallel()
                .filter(seed ->
                        RaftSimulation.simulate(seed, RaftDefect.NONE, null).isPresent())
                .findFirst()
                .ifPresent(seed -> {
                    List<String> events = new ArrayList<>();
                    Optional<RuntimeException> violation = RaftSimulation.simulate(seed, RaftDefect.NONE, events);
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

    @Test
    void installSnapshotDoesNotRestartWhileAMemberWaitsForItsDisk() {
        assertThat(RaftSimulation.simulate(3076478723833L, RaftDefect.NONE, null))
                .isEmpty();
    }

    /**
     * Proves that the tests above can fail. The seeds are fixed: with other seeds a rare defect may not show, which
     * would say nothing about the product.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag(Suite.SEARCH)
    void everyDefectIsFound(RaftDefect defect) {
        int within = RaftDefect.RARE.contains(defect) ? 10_000 : 1_000;
        assertThat(LongStream.range(0, within)
                        .parallel()
                        .anyMatch(seed ->
                                RaftSimulation.simulate(seed, defect, null).isPresent()))
                .isTrue();
    }

    @Test
    void aSeedAlwaysProducesTheSameTrace() {
        List<String> once = new ArrayList<>();
        List<String> again = new ArrayList<>();
        // Use several seeds, because a single-member cluster produces few events.
        for (long seed = first; seed < first + 20; seed++) {
            RaftSimulation.simulate(seed, RaftDefect.NONE, once);
            RaftSimulation.simulate(seed, RaftDefect.NONE, again);
        }
        assertThat(once).hasSizeGreaterThan(LAST_EVENTS).isEqualTo(again);
    }
}
