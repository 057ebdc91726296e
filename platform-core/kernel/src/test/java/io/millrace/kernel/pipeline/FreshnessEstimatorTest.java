package io.millrace.kernel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class FreshnessEstimatorTest {

    private static final long SAMPLE_MS = 5000;

    private final FreshnessEstimator estimator = new FreshnessEstimator(0);

    /** The model knows when each record arrived. */
    @Test
    void isWithinOneSampleOfTheOldestWaitingRecordsAge() {
        for (int run = 0; run < Seed.count(200); run++) {
            Random random = new Random(Seed.get() + run);
            FreshnessEstimator sampled = new FreshnessEstimator(0);
            List<Long> arrivals = new ArrayList<>();
            int processed = 0;
            int in = 0;
            int out = 0;
            for (long now = 0; now < FreshnessEstimator.MAX_ENDS * SAMPLE_MS; now += 500) {
                if (now % SAMPLE_MS == 0) {
                    int lag = arrivals.size() - processed;
                    long age = lag == 0 ? 0 : now - arrivals.get(processed);
                    Freshness estimate = sampled.observe(now, new Progress(processed, lag), false)
                            .orElseThrow();
                    assertThat(estimate.atLeast()).isFalse();
                    assertThat(estimate.millis())
                            .as("seed %d at %d ms", Seed.get() + run, now)
                            .isBetween(age - SAMPLE_MS, lag == 0 ? 0 : age + SAMPLE_MS);
                }
                if (random.nextInt(40) == 0) {
                    in = random.nextBoolean() ? 0 : random.nextInt(10);
                    out = random.nextBoolean() ? 0 : random.nextInt(20);
                }
                for (int i = 0; i < in; i++) {
                    arrivals.add(now);
                }
                processed = Math.min(arrivals.size(), processed + out);
            }
        }
    }

    @Test
    void aBacklogOfADayIsStillMeasuredFromItsStart() {
        estimator.observe(0, new Progress(7, 0), false);
        Optional<Freshness> last = Optional.empty();
        for (long now = SAMPLE_MS; now <= 86_400_000; now += SAMPLE_MS) {
            last = estimator.observe(now, new Progress(7, now), false);
        }
        assertThat(last).contains(new Freshness(86_400_000, false));
    }

    @Test
    void aBacklogThatWasAlreadyThereGivesALowerBound() {
        estimator.observe(0, new Progress(10, 100), false);
        assertThat(estimator.observe(5000, new Progress(50, 60), false)).contains(new Freshness(5000, true));
        assertThat(estimator.observe(9000, new Progress(110, 0), false)).contains(new Freshness(0, false));
    }

    /** A lag may count transaction markers, which a position does not. */
    @Test
    void anOverstatedBacklogIsForgottenOnceItHasCaughtUp() {
        estimator.observe(0, new Progress(0, 1000), false);
        estimator.observe(60_000, new Progress(500, 0), false);
        assertThat(estimator.observe(65_000, new Progress(590, 10), false)).contains(new Freshness(500, false));
    }

    @Test
    void aStuckObjectAgesAlthoughItSeesNoLag() {
        estimator.observe(0, new Progress(10, 0), false);
        assertThat(estimator.observe(40_000, new Progress(10, 0), true)).contains(new Freshness(40_000, false));
        assertThat(estimator.observe(50_000, Progress.UNKNOWN, true)).contains(new Freshness(50_000, false));
    }

    @Test
    void anUnknownLagIsNotFresh() {
        assertThat(estimator.observe(0, Progress.UNKNOWN, false)).isEmpty();
    }

    @Test
    void anObjectsOwnMeasureComesFirst() {
        assertThat(estimator.observe(0, new Progress(1, 0, Optional.of(Duration.ofSeconds(30))), false))
                .contains(new Freshness(30_000, false));
    }
}
