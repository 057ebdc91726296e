package io.millrace.broker.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.mirror.control.LagHistory.Lag;
import org.junit.jupiter.api.Test;

class LagHistoryTest {

    private final LagHistory history = new LagHistory();

    private Lag at(long second, long source, long target) {
        return history.add(second * 1000, new long[] {source}, new long[] {target});
    }

    @Test
    void aSteadyDelayIsMeasuredAndIsNoProblem() {
        for (int second = 0; second < 500; second++) {
            Lag lag = at(second, 100L * second, Math.max(0, 100L * (second - 5)));
            assertThat(lag.isStuck()).isFalse();
            if (second >= 5) {
                assertThat(lag).isEqualTo(new Lag(500, 5, false));
            }
        }
    }

    @Test
    void aLagThatStaysIsAProblemUntilItShrinks() {
        at(0, 0, 0);
        for (int second = 1; second < 1000; second++) {
            assertThat(at(second, 50, 10)).isEqualTo(new Lag(40, second, second >= 60));
        }
        assertThat(at(1000, 50, 11).isStuck()).isFalse();
        assertThat(at(1001, 50, 50)).isEqualTo(new Lag(0, 0, false));
    }

    @Test
    void aLongFirstCopyIsNoProblemAndNeverHasZeroSeconds() {
        for (int second = 0; second < 1000; second++) {
            assertThat(at(second, 5000 + second, 2L * second))
                    .isEqualTo(new Lag(5000 - second, Math.max(1, second), false));
        }
    }

    @Test
    void aBurstThatIsBeingCopiedIsNoProblem() {
        at(0, 0, 0);
        for (int second = 1; second < 500; second++) {
            assertThat(at(second, 1000, second).isStuck()).isFalse();
        }
    }

    @Test
    void partitionsThatAreMissingHereCount() {
        assertThat(history.add(0, new long[] {3, 4}, new long[] {5}).records()).isEqualTo(4);
    }
}
