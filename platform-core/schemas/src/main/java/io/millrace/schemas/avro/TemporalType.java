package io.millrace.schemas.avro;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/** Avro's logical types for dates and times, which are numbers on the wire and ISO 8601 for people. */
enum TemporalType {
    DATE(ChronoUnit.DAYS),
    TIME_MILLIS(ChronoUnit.MILLIS),
    TIME_MICROS(ChronoUnit.MICROS),
    TIMESTAMP_MILLIS(ChronoUnit.MILLIS),
    TIMESTAMP_MICROS(ChronoUnit.MICROS),
    TIMESTAMP_NANOS(ChronoUnit.NANOS),
    LOCAL_TIMESTAMP_MILLIS(ChronoUnit.MILLIS),
    LOCAL_TIMESTAMP_MICROS(ChronoUnit.MICROS),
    LOCAL_TIMESTAMP_NANOS(ChronoUnit.NANOS);

    private static final LocalDateTime LOCAL_EPOCH = LocalDate.EPOCH.atStartOfDay();
    private static final Map<String, TemporalType> BY_LOGICAL_TYPE = Stream.of(values())
            .collect(Collectors.toMap(
                    type -> type.name().toLowerCase(Locale.ROOT).replace('_', '-'), type -> type));

    private final ChronoUnit unit;

    TemporalType(ChronoUnit unit) {
        this.unit = unit;
    }

    /** @return null if the schema is not temporal */
    static TemporalType of(Schema schema) {
        return schema.getLogicalType() == null
                ? null
                : BY_LOGICAL_TYPE.get(schema.getLogicalType().getName());
    }

    /** @return empty for a time of day outside of the day */
    Optional<String> format(long value) {
        return switch (this) {
            case DATE -> Optional.of(LocalDate.ofEpochDay(value).toString());
            case TIME_MILLIS, TIME_MICROS ->
                Optional.of(LocalTime.MIDNIGHT.plus(value, unit))
                        .filter(time -> unit.between(LocalTime.MIDNIGHT, time) == value)
                        .map(LocalTime::toString);
            case TIMESTAMP_MILLIS, TIMESTAMP_MICROS, TIMESTAMP_NANOS ->
                Optional.of(Instant.EPOCH.plus(value, unit).toString());
            case LOCAL_TIMESTAMP_MILLIS, LOCAL_TIMESTAMP_MICROS, LOCAL_TIMESTAMP_NANOS ->
                Optional.of(LOCAL_EPOCH.plus(value, unit).toString());
        };
    }

    /** @return empty if the text is malformed, out of range, or more precise than the type */
    Optional<Long> parse(String text) {
        try {
            Duration sinceOrigin = switch (this) {
                case DATE -> Duration.ofDays(LocalDate.parse(text).toEpochDay());
                case TIME_MILLIS, TIME_MICROS ->
                    Duration.ofNanos(LocalTime.parse(text).toNanoOfDay());
                case TIMESTAMP_MILLIS, TIMESTAMP_MICROS, TIMESTAMP_NANOS ->
                    Duration.between(Instant.EPOCH, Instant.parse(text));
                case LOCAL_TIMESTAMP_MILLIS, LOCAL_TIMESTAMP_MICROS, LOCAL_TIMESTAMP_NANOS ->
                    Duration.between(LOCAL_EPOCH, LocalDateTime.parse(text));
            };
            long value = sinceOrigin.dividedBy(unit.getDuration());
            return unit.getDuration().multipliedBy(value).equals(sinceOrigin) ? Optional.of(value) : Optional.empty();
        } catch (DateTimeException | ArithmeticException _) {
            return Optional.empty();
        }
    }
}
