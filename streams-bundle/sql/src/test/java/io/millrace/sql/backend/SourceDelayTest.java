package io.millrace.sql.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SourceDelayTest {

    /** The log grows by one between two checks, so a source's true delay is the time minus its position. */
    @Test
    void theDelayIsRightToWithinTheLastCheckThatTheSourceHasReached() {
        Random random = new Random(1);
        SourceDelay delay = new SourceDelay(0);
        NavigableSet<Long> checks = new TreeSet<>(List.of(0L));
        long position = 0;
        for (long now = 1; now < 1000; now++) {
            if (random.nextInt(4) == 0) {
                delay.missed();
            } else {
                delay.checked(now, now);
                checks.add(now);
            }
            position = random.nextInt(9) == 0 ? now : position + random.nextInt(2);
            long behind = now - position;
            assertThat(delay.at(position, now).toNanos())
                    .isBetween(behind > 1 ? behind : 0, now - checks.floor(position));
        }
    }

    @Test
    void anIdleSourceNeedsNoMarkAndHasNoDelayUntilItsDatabaseIsUnreachable() {
        SourceDelay delay = new SourceDelay(0);
        for (long now : List.of(10L, 20L)) {
            delay.checked(7, now);
            assertThat(delay.needsMark(7, now)).isFalse();
            assertThat(delay.at(7, now)).isZero();
        }
        delay.missed();
        assertThat(delay.at(7, 50)).isEqualTo(Duration.ofNanos(30));
    }

    @Test
    void aSourceThatIsBehindGetsOneMark() {
        SourceDelay delay = new SourceDelay(0);
        delay.checked(7, 10);
        assertThat(delay.needsMark(5, 10)).isTrue();
        delay.marked(8, 10);
        delay.checked(9, 20);
        assertThat(delay.needsMark(5, 20)).isFalse();
        assertThat(delay.at(5, 20)).isEqualTo(Duration.ofNanos(20));
        assertThat(delay.at(8, 21)).isZero();
    }
}
