package io.millrace.sql.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ViewClockTest {

    private static final long NOW = Instant.parse("2030-01-01T12:00:00Z").toEpochMilli();

    private static String problem(long... times) {
        return ViewClock.problem(LongStream.of(times), NOW).orElse("");
    }

    @Test
    void aNewViewAndOneThatIsAboutOnTimeAreHealthy() {
        assertThat(problem()).isEmpty();
        assertThat(problem(0, NOW - 120_000, NOW + 60_000)).isEmpty();
    }

    @Test
    void oneTaskThatIsAheadOrBehindIsAProblem() {
        assertThat(problem(NOW, NOW + 61_000)).contains("stays at 2030-01-01T12:01:01Z");
        assertThat(problem(NOW, NOW - 121_000)).contains("is still 2030-01-01T11:57:59Z");
    }
}
