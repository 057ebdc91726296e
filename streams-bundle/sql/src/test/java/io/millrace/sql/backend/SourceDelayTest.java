package io.millrace.sql.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SourceDelayTest {

    /** The log grows by one each tick, so a source's true delay is the time minus its position. */
    @Test
    void theDelayIsNeverUnderestimatedAndOnlyUpToTheLastMarkThatWasReached() {
        Random random = new Random(1);
        SourceDelay delay = new SourceDelay(0);
        List<Long> marks = new ArrayList<>(List.of(0L));
        long position = 0;
        for (long now = 1; now < 1000; now++) {
            if (random.nextInt(4) == 0) {
                delay.missed();
            } else {
                delay.marked(now, now);
                marks.add(now);
            }
            position = random.nextInt(5) == 0 ? now : Math.min(now, position + random.nextInt(2));
            long reached = position;
            long lastReached = marks.reversed().stream()
                    .filter(mark -> mark <= reached)
                    .findFirst()
                    .orElseThrow();
            assertThat(delay.at(position, now).toNanos()).isBetween(now - position, now - lastReached);
        }
    }

    @Test
    void anIdleSourceHasNoDelayUntilItsDatabaseIsUnreachable() {
        SourceDelay delay = new SourceDelay(0);
        delay.marked(7, 10);
        assertThat(delay.at(7, 11)).isZero();
        delay.marked(7, 20);
        assertThat(delay.at(7, 21)).isZero();
        delay.missed();
        assertThat(delay.at(7, 50)).isEqualTo(Duration.ofNanos(30));
    }
}
