package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PositionTest {

    /** Half past two in the afternoon in Berlin. */
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-01-31T13:30:00Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource({
        "10m, 2026-01-31T13:20:00Z",
        "90s, 2026-01-31T13:28:30Z",
        "2h, 2026-01-31T11:30:00Z",
        "7d, 2026-01-24T13:30:00Z",
        "14:00, 2026-01-31T13:00:00Z",
        "2026-01-30, 2026-01-29T23:00:00Z",
        "2026-01-30T14:00, 2026-01-30T13:00:00Z",
        "2026-01-30 14:00:05, 2026-01-30T13:00:05Z",
        "2026-01-30T14:00:00Z, 2026-01-30T14:00:00Z",
        "2026-01-30T14:00:00+05:30, 2026-01-30T08:30:00Z"
    })
    void parsesCommonTimeFormats(String input, Instant expected) {
        assertThat(Position.parse(input, CLOCK)).isEqualTo(new Position.Time(expected));
    }

    @Test
    void aNumberIsAnOffset() {
        assertThat(Position.parse("1200", CLOCK)).isEqualTo(new Position.Offset(1200));
        assertThat(Position.parse("beginning", CLOCK)).isEqualTo(new Position.Beginning());
        assertThat(Position.parse("end", CLOCK)).isEqualTo(new Position.End());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "yesterday", "25:00", "2026-02-30", "5 m", "99999999999999999999"})
    void rejectsOtherInputAndListsTheValidFormats(String input) {
        assertThatThrownBy(() -> Position.parse(input, CLOCK))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'" + input + "'", "beginning", "10m");
    }
}
