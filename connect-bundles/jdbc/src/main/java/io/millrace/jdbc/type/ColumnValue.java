package io.millrace.jdbc.type;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.connect.errors.DataException;

/** Converts values for drivers other than PostgreSQL's, by the column's equivalent PostgreSQL type. Not thread-safe. */
public final class ColumnValue {

    private static final DateTimeFormatter TIMESTAMP_PARSER = new DateTimeFormatterBuilder()
            .parseLenient()
            .appendValue(ChronoField.YEAR, 4)
            .appendPattern("-MM-dd")
            .optionalStart()
            .optionalStart()
            .appendLiteral('T')
            .optionalEnd()
            .optionalStart()
            .appendLiteral(' ')
            .optionalEnd()
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .optionalStart()
            .optionalStart()
            .appendLiteral(' ')
            .optionalEnd()
            .appendOffset("+HH:mm:ss", "Z")
            .optionalEnd()
            .optionalEnd()
            .toFormatter(Locale.ROOT);
    private static final DateTimeFormatter TIME_PARSER = new DateTimeFormatterBuilder()
            .parseLenient()
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .optionalStart()
            .appendOffset("+HH:mm:ss", "Z")
            .optionalEnd()
            .toFormatter(Locale.ROOT);
    private static final DateTimeFormatter TIME_FORMAT = new DateTimeFormatterBuilder()
            .appendPattern("HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .toFormatter(Locale.ROOT);
    private static final DateTimeFormatter TIMESTAMP_FORMAT = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd ")
            .append(TIME_FORMAT)
            .toFormatter(Locale.ROOT);

    private static final Pattern BEYOND_A_DAY = Pattern.compile("(-\\d+|2[4-9]|[3-9]\\d|\\d{3}):\\d\\d:\\d\\d.*");

    private final String type;
    private final boolean asStrings;
    private final ZoneId zone;
    private final ColumnArray conversion;

    /**
     * @param type      the PostgreSQL type name
     * @param asStrings whether dates and times become UTC strings such as {@code 2026-03-01 10:11:12.5}, not Java types
     * @param zone      the time zone assumed for values without one, in columns with a time zone
     */
    public ColumnValue(String type, boolean asStrings, ZoneId zone) {
        this.type = type;
        this.asStrings = asStrings;
        this.zone = zone;
        this.conversion = ColumnArray.forType(type);
    }

    /** @throws DataException naming the value, if it does not fit */
    public Object convert(Object value) {
        if (value != null && (type.equals(MysqlBytes.GEOMETRY) || type.equals(MysqlBytes.VECTOR))) {
            return MysqlBytes.of(value);
        }
        // Many databases store booleans as numbers. A SQL sink sends PostgreSQL's text.
        boolean booleanAsNumber = (value instanceof Boolean || "t".equals(value) || "f".equals(value))
                && (type.endsWith("int") || type.equals("integer") || type.equals("numeric"));
        Object converted = conversion.convert(
                booleanAsNumber ? (Object) (value.equals(true) || value.equals("t") ? 1 : 0) : value, type);
        return switch (converted) {
            case null -> null;
            case Number number
            when asStrings && !Double.isFinite(number.doubleValue()) && !(number instanceof java.math.BigDecimal) ->
                throw typeMismatch(value, null);
            // The digits of the largest float are above the range of a FLOAT column.
            case Float number when Math.abs(number) == Float.MAX_VALUE -> Double.valueOf(number.doubleValue());
            // Widening a float to a double would add spurious digits.
            case Float number -> Double.valueOf(number.toString());
            case String text -> parse(text, value);
            default -> converted;
        };
    }

    private Object parse(String text, Object value) {
        try {
            return switch (type) {
                case "date" -> date(text);
                case "time without time zone" -> time(text);
                case "timestamp without time zone", "timestamp with time zone" -> timestamp(text);
                // NaN and the infinities.
                case "numeric" -> throw typeMismatch(value, null);
                default -> text;
            };
        } catch (DateTimeParseException e) {
            throw typeMismatch(value, e);
        }
    }

    private DataException typeMismatch(Object value, Exception cause) {
        return new DataException("value " + Literal.shown(value) + " does not fit type " + type, cause);
    }

    private Object date(String text) {
        LocalDate date = TIMESTAMP_PARSER.parse(text.strip(), TemporalQueries.localDate());
        return asStrings ? date.toString() : date;
    }

    private Object time(String text) {
        if (asStrings && BEYOND_A_DAY.matcher(text).matches()) {
            return text;
        }
        LocalTime time = TIME_PARSER.parse(text.strip(), TemporalQueries.localTime());
        return asStrings ? TIME_FORMAT.format(time) : time;
    }

    private Object timestamp(String text) {
        TemporalAccessor parsed = TIMESTAMP_PARSER.parse(text.strip());
        LocalTime time = parsed.query(TemporalQueries.localTime());
        LocalDateTime local =
                parsed.query(TemporalQueries.localDate()).atTime(time == null ? LocalTime.MIDNIGHT : time);
        ZoneOffset offset = parsed.isSupported(ChronoField.OFFSET_SECONDS) ? ZoneOffset.from(parsed) : null;
        if (type.equals("timestamp with time zone")) {
            OffsetDateTime timestamp = (offset == null ? local.atZone(zone).toOffsetDateTime() : local.atOffset(offset))
                    .withOffsetSameInstant(ZoneOffset.UTC);
            return asStrings ? TIMESTAMP_FORMAT.format(timestamp) : timestamp;
        }
        LocalDateTime timestamp = offset == null
                ? local
                : local.atOffset(offset).withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime();
        return asStrings ? TIMESTAMP_FORMAT.format(timestamp) : timestamp;
    }
}
