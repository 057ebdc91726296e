package io.millrace.cli.record;

import io.millrace.admin.Offsets;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** A position in a partition, as given on the command line. */
public sealed interface Position {

    /** The formats that {@link #parse} accepts, for help and error messages. */
    String FORMATS =
            "beginning or earliest, end or latest, an offset such as 1200, a time such as 2026-01-31T14:00, 14:00 or"
                    + " 1769864400000 (milliseconds since 1970), or a duration before now, such as 90s, 10m, 2h or 7d";

    record Beginning() implements Position {}

    record End() implements Position {}

    record Offset(long offset) implements Position {

        /** The years 2001 to 2286 in milliseconds. */
        private static final long FIRST_TIMESTAMP = 1_000_000_000_000L;

        private static final long LAST_TIMESTAMP = 9_999_999_999_999L;

        /** Returns whether this is really a timestamp in milliseconds: it has 13 digits and no end offset does. */
        public boolean isTimestamp(Collection<Long> endOffsets) {
            return offset >= FIRST_TIMESTAMP
                    && offset <= LAST_TIMESTAMP
                    && endOffsets.stream().allMatch(end -> end < FIRST_TIMESTAMP);
        }
    }

    /** The first record at or after that time. */
    record Time(Instant time) implements Position {}

    /** Resolves the position to offsets, clamped to each partition's start and end offset. */
    default Map<TopicPartition, Long> resolve(Offsets offsets, Collection<TopicPartition> partitions)
            throws InterruptedException {
        return switch (this) {
            case Beginning _ -> offsets.beginning(partitions);
            case End _ -> offsets.end(partitions);
            case Offset number
            when number.isTimestamp(offsets.end(partitions).values()) ->
                offsets.at(Instant.ofEpochMilli(number.offset()), partitions);
            case Offset(long offset) -> offsets.at(offset, partitions);
            case Time(Instant time) -> offsets.at(time, partitions);
        };
    }

    Pattern NUMBER = Pattern.compile("\\d{1,18}");
    Pattern AGO = Pattern.compile("(\\d{1,9})(s|m|h|d)");
    Map<String, Duration> UNITS = Map.of(
            "s", Duration.ofSeconds(1), "m", Duration.ofMinutes(1), "h", Duration.ofHours(1), "d", Duration.ofDays(1));

    /**
     * @param clock provides the current time, and the zone for times that have none
     * @throws IllegalArgumentException with the accepted formats
     */
    static Position parse(String text, Clock clock) {
        Matcher ago = AGO.matcher(text);
        if (text.equals("beginning") || text.equals("earliest")) {
            return new Beginning();
        } else if (text.equals("end") || text.equals("latest")) {
            return new End();
        } else if (NUMBER.matcher(text).matches()) {
            return new Offset(Long.parseLong(text));
        } else if (ago.matches()) {
            return new Time(clock.instant().minus(UNITS.get(ago.group(2)).multipliedBy(Long.parseLong(ago.group(1)))));
        }
        try {
            return new Time(time(text.replace(' ', 'T'), clock));
        } catch (DateTimeException _) {
            throw new IllegalArgumentException("'" + text + "' is not a valid position; use " + FORMATS);
        }
    }

    private static Instant time(String text, Clock clock) {
        if (text.matches(".*T.*(Z|[+-]\\d\\d:?\\d\\d)")) {
            return OffsetDateTime.parse(text).toInstant();
        }
        LocalDateTime local = text.contains("T")
                ? LocalDateTime.parse(text)
                : text.contains(":")
                        ? LocalTime.parse(text).atDate(LocalDate.now(clock))
                        : LocalDate.parse(text).atStartOfDay();
        return local.atZone(clock.getZone()).toInstant();
    }
}
