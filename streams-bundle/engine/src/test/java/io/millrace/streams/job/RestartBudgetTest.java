package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RestartBudgetTest {

    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    /** {@code System.nanoTime} may begin anywhere, and run over. */
    @Test
    void sixFailuresInTenMinutesSpendItWhereverTheClockBegan() {
        for (long began : new long[] {0, -3 * MINUTE, Long.MAX_VALUE - 3 * MINUTE}) {
            RestartBudget budget = new RestartBudget();
            for (int i = 0; i < 6; i++) {
                assertThat(budget.failed(began + i * MINUTE)).hasValue(Duration.ofSeconds(Math.min(30, 1L << i)));
            }
            assertThat(budget.failed(began + 6 * MINUTE)).isEmpty();
            assertThat(budget.failed(began + 11 * MINUTE)).as("two of them are ten minutes ago").isPresent();
        }
    }
}
