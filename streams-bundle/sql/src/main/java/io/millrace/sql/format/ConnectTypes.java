package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.database.event.ColumnHeader;
import io.millrace.database.type.ColumnType;
import io.millrace.database.type.FieldType;
import io.millrace.database.type.Infinity;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The logical types of Kafka Connect and Debezium. An encoding is the last part of a type's name, as in the header
 * {@code millrace.types}, such as {@code MicroTimestamp} or {@code Decimal:2}.
 */
public final class ConnectTypes {

    /** JSON text in a string. */
    public static final String JSON = "Json";

    /** PostgreSQL's {@code char(n)}, whose padding a cast to text removes. */
    public static final String PADDED = "Padded";

    /** MySQL's {@code tinyint}, which Debezium writes as a boolean if the DDL called it one. */
    public static final String TINYINT = "Tinyint";

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,19}");

    private ConnectTypes() {}

    /** Returns null if the encoding is unknown. */
    static SqlType type(String encoding) {
        FieldType logical = FieldType.parse(encoding);
        return logical != null ? type(logical.type()) : encoding.equals("IsoDate") ? SqlType.DATE : null;
    }

    /** Returns null for a logical type that is read as its plain type. */
    static SqlType type(ColumnType type) {
        return switch (type) {
            case MICRO_DURATION, NANO_DURATION, BITS, HEX -> null;
            default -> SqlType.named(type.sqlType()).orElseThrow();
        };
    }

    /** Returns a {@code Long} for a date or time of the encoding's {@link #type}, and otherwise a JSON value. */
    static Object decode(String encoding, Object value) {
        try {
            return switch (value) {
                case Boolean flag when encoding.equals(TINYINT) -> flag ? BigDecimal.ONE : BigDecimal.ZERO;
                case BigDecimal number -> number(FieldType.parse(encoding), number);
                case String text
                when encoding.startsWith("Decimal:") ->
                    decimal(text, Integer.parseInt(encoding.substring("Decimal:".length())));
                // Protobuf's JSON has 64-bit integers as strings.
                case String text
                when encoding.contains("Time") && INTEGER.matcher(text).matches() ->
                    decode(encoding, new BigDecimal(text));
                case String text when encoding.equals(PADDED) -> text.replaceFirst("(?<! ) ++\\z", "");
                case Map<?, ?> fields
                when fields.get("scale") instanceof BigDecimal scale && fields.get("value") instanceof String digits ->
                    decimal(digits, scale.intValueExact());
                default -> value;
            };
        } catch (ArithmeticException | NumberFormatException e) {
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "its value is not a valid " + encoding, e);
        }
    }

    /** A number without an encoding counts days for a date and otherwise milliseconds, as in Kafka Connect. */
    static Object plainTime(SqlType type, BigDecimal number) {
        return decode(type.is(SqlType.Kind.DATE) ? "Date" : type.is(SqlType.Kind.TIME) ? "Time" : "Timestamp", number);
    }

    private static BigDecimal decimal(String base64, int scale) {
        return Numbers.numeric(new BigDecimal(new BigInteger(base64(base64)), scale));
    }

    static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "its value is not Base64", e);
        }
    }

    private static Object number(FieldType logical, BigDecimal number) {
        return switch (logical == null ? ColumnType.DECIMAL : logical.type()) {
            case DATE -> date(number.longValueExact());
            case TIME, MICRO_TIME, NANO_TIME ->
                time(TimeUnit.of(logical.type().unit()).toMicros(number.longValueExact()));
            case TIMESTAMP, MICRO_TIMESTAMP, NANO_TIMESTAMP -> timestamp(logical.type(), number.longValueExact());
            default -> number;
        };
    }

    private static long date(long day) {
        Infinity infinity = Infinity.ofDay(day);
        return infinity != null ? infinite(infinity) : DateTimes.checkDate(day);
    }

    private static long infinite(Infinity infinity) {
        return infinity.equals(Infinity.POSITIVE) ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY;
    }

    private static long time(long micros) {
        if (micros < 0 || micros > DateTimes.DAY) {
            throw SqlState.DATETIME_FIELD_OVERFLOW.error("time out of range");
        }
        return micros;
    }

    private static long timestamp(ColumnType type, long value) {
        if (type == ColumnType.NANO_TIMESTAMP && value != Long.MAX_VALUE && value != Long.MIN_VALUE) {
            return Math.floorDiv(value, 1000);
        }
        int microsPerUnit = type == ColumnType.TIMESTAMP ? 1000 : 1;
        Infinity infinity = Infinity.ofSecond(Math.floorDiv(value, 1_000_000 / microsPerUnit));
        return infinity != null
                ? infinite(infinity)
                : DateTimes.checkTimestamp(Math.multiplyExact(value, microsPerUnit));
    }

    /** Reads the header {@code millrace.types} or {@code millrace.values}. */
    static Map<String, String> pairs(byte[] header) {
        try {
            return ColumnHeader.parse(new String(header, UTF_8));
        } catch (IllegalArgumentException e) {
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "a header is not URL-encoded", e);
        }
    }
}
