package io.millrace.hosted.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.Test;

class RemovedMethodsTest {

    /** Kafka 4 still has the same default for joins, whose size is twice the time difference. */
    @Test
    @SuppressWarnings("deprecation")
    void theDefaultGraceIsKafkasOldOne() {
        for (Duration size : new Duration[] {Duration.ofMinutes(10), Duration.ofDays(2)}) {
            long expected = JoinWindows.of(size.dividedBy(2)).gracePeriodMs();

            assertThat(RemovedMethods.of(size).gracePeriodMs()).isEqualTo(expected);
            assertThat(RemovedMethods.with(size).gracePeriodMs()).isEqualTo(expected);
        }
    }

    @Test
    void graceKeepsTheAdvanceOfHoppingWindows() {
        TimeWindows hopping = RemovedMethods.of(Duration.ofMinutes(10)).advanceBy(Duration.ofMinutes(1));

        assertThat(RemovedMethods.grace(hopping, Duration.ofSeconds(5)))
                .isEqualTo(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(10), Duration.ofSeconds(5))
                        .advanceBy(Duration.ofMinutes(1)));
    }
}
