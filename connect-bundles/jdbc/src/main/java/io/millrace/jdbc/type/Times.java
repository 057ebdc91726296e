package io.millrace.jdbc.type;

import io.millrace.database.type.FieldType;
import io.millrace.database.type.Infinity;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import org.apache.kafka.connect.errors.DataException;

/** Points in time as PostgreSQL reads them: years before Christ and after 9999 are written otherwise than in ISO 8601. */
final class Times {

    private static final long LAST_MILLISECOND_OF_9999 = 253_402_300_799_999L;
    private static final long LAST_DAY = LocalDate.of(5_874_897, 12, 31).toEpochDay();
    private static final long MILLISECONDS_OF_A_DAY = 86_400_000;
    private static final DateTimeFormatter ISO = new DateTimeFormatterBuilder().append(DateTimeFormatter.ISO_LOCAL_DATE)
            .optionalStart().appendLiteral('T').append(DateTimeFormatter.ISO_LOCAL_TIME).optionalEnd()
            .optionalStart().appendOffsetId().optionalEnd().toFormatter(Locale.ROOT);

    private Times() {}

    static String literal(Object value, String type) {
        return switch (value) {
            case String text when type.startsWith("time ") -> text;
            case String text -> text.length() > 1 && (text.charAt(0) == '-' || text.charAt(0) == '+') && Character.isDigit(text.charAt(1))
                    || text.startsWith("0000") ? distant(text) : text;
            case Instant instant -> type.equals("timestamp without time zone") ? text(instant.atOffset(ZoneOffset.UTC).toLocalDateTime(), "") : text(instant);
            case java.util.Date date -> literal(date.toInstant(), type);
            case LocalDate date -> text(date);
            case Number number -> literal(meant(number, type), type);
            default -> value.toString();
        };
    }

    /** A number that comes without a schema is what Connect's converters write for its own types: milliseconds, or days. */
    private static Object meant(Number number, String type) {
        long value = number.longValue();
        return switch (type) {
            case "date" -> {
                require((value <= LAST_DAY && value >= Infinity.POSITIVE.day()) || Infinity.ofDay(value) != null, number, "days since 1970", type);
                yield LocalDate.ofEpochDay(value);
            }
            case "time without time zone", "time with time zone" -> {
                require(value >= 0 && value <= MILLISECONDS_OF_A_DAY, number, "milliseconds since midnight", type);
                yield FieldType.timeOfDay(Duration.ofMillis(value));
            }
            default -> {
                long second = Math.floorDiv(value, 1_000L);
                require(Math.abs(value) <= LAST_MILLISECOND_OF_9999 || Infinity.ofSecond(second) != null, number, "milliseconds since 1970", type);
                yield Instant.ofEpochMilli(value);
            }
        };
    }

    private static void require(boolean fits, Number number, String unit, String type) {
        if (!fits) {
            throw new DataException("value " + number + " has no schema, is interpreted as " + unit + " and does not fit type " + type
                    + "; send a string such as 2026-03-01T10:11:12Z (Debezium: time.precision.mode=isostring), or records with a schema");
        }
    }

    private static String distant(String text) {
        TemporalAccessor parsed = ISO.parseBest(text, OffsetDateTime::from, LocalDateTime::from, LocalDate::from);
        return switch (parsed) {
            case OffsetDateTime time -> text(time.toLocalDateTime(), time.getOffset().getId());
            case LocalDateTime time -> text(time, "");
            default -> text(LocalDate.from(parsed));
        };
    }

    private static String text(Instant instant) {
        LocalDateTime time = instant.atOffset(ZoneOffset.UTC).toLocalDateTime();
        return ordinary(time.getYear()) ? instant.toString() : text(time, "Z");
    }

    private static String text(LocalDateTime time, String zone) {
        if (ordinary(time.getYear())) {
            return time + zone;
        }
        Infinity infinity = Infinity.ofSecond(time.toEpochSecond(ZoneOffset.UTC));
        return infinity != null ? infinity.text() : date(time.toLocalDate()) + "T" + time.toLocalTime() + zone + era(time.getYear());
    }

    private static String text(LocalDate date) {
        if (ordinary(date.getYear())) {
            return date.toString();
        }
        Infinity infinity = Infinity.ofDay(date.toEpochDay());
        return infinity != null ? infinity.text() : date(date) + era(date.getYear());
    }

    private static boolean ordinary(int year) {
        return year > 0 && year <= 9999;
    }

    private static String date(LocalDate date) {
        int year = date.getYear();
        return String.format("%04d-%02d-%02d", year > 0 ? year : 1 - year, date.getMonthValue(), date.getDayOfMonth());
    }

    private static String era(int year) {
        return year > 0 ? "" : " BC";
    }
}
