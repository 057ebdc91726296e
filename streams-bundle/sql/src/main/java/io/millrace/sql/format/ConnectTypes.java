package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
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

    /** The microseconds with which Debezium represents the infinite timestamps. */
    private static final long INFINITY = 9223372036825200000L;

    private static final long MINUS_INFINITY = -9223372036832400000L;

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,19}");

    private ConnectTypes() {}

    /** Returns null if the encoding is unknown. */
    static SqlType type(String encoding) {
        return switch (name(encoding)) {
            case "Date", "IsoDate" -> SqlType.DATE;
            case "Time", "MicroTime", "NanoTime" -> SqlType.TIME;
            case "Timestamp", "MicroTimestamp", "NanoTimestamp" -> SqlType.TIMESTAMP;
            case "ZonedTimestamp" -> SqlType.TIMESTAMPTZ;
            case "Interval" -> SqlType.INTERVAL;
            case "Decimal", "VariableScaleDecimal" -> SqlType.NUMERIC;
            case "Uuid" -> SqlType.UUID;
            case JSON -> SqlType.JSONB;
            default -> null;
        };
    }

    private static String name(String encoding) {
        int colon = encoding.indexOf(':');
        return colon < 0 ? encoding : encoding.substring(0, colon);
    }

    /** Returns a {@code Long} for a date or time of the encoding's {@link #type}, and otherwise a JSON value. */
    static Object decode(String encoding, Object value) {
        try {
            return switch (value) {
                case BigDecimal number ->
                    switch (name(encoding)) {
                        case "Date" -> date(number.longValueExact());
                        case "Time" -> time(Math.multiplyExact(number.longValueExact(), 1000));
                        case "MicroTime" -> time(number.longValueExact());
                        case "NanoTime" -> time(number.longValueExact() / 1000);
                        case "Timestamp" -> timestamp(number.longValueExact(), 1000, 1);
                        case "MicroTimestamp" -> timestamp(number.longValueExact(), 1, 1);
                        case "NanoTimestamp" -> timestamp(number.longValueExact(), 1, 1000);
                        default -> (Object) number;
                    };
                case String text
                when encoding.startsWith("Decimal:") ->
                    decimal(text, Integer.parseInt(encoding.substring("Decimal:".length())));
                // Protobuf's JSON has 64-bit integers as strings.
                case String text
                when name(encoding).contains("Time") && INTEGER.matcher(text).matches() ->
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

    private static long date(long days) {
        return DateTimes.checkDate(days);
    }

    private static long time(long micros) {
        if (micros < 0 || micros > DateTimes.DAY) {
            throw SqlState.DATETIME_FIELD_OVERFLOW.error("time out of range");
        }
        return micros;
    }

    private static long timestamp(long value, long factor, long divisor) {
        if (value == INFINITY / factor || value == MINUS_INFINITY / factor) {
            return value > 0 ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY;
        }
        return DateTimes.checkTimestamp(Math.floorDiv(Math.multiplyExact(value, factor), divisor));
    }

    /** Reads the header {@code millrace.types} or {@code millrace.values}. */
    static Map<String, String> pairs(byte[] header) {
        Map<String, String> pairs = new HashMap<>();
        try {
            for (String pair : new String(header, UTF_8).split("&")) {
                int equals = pair.indexOf('=');
                if (equals > 0) {
                    pairs.put(
                            URLDecoder.decode(pair.substring(0, equals), UTF_8),
                            URLDecoder.decode(pair.substring(equals + 1), UTF_8));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "a header is not URL-encoded", e);
        }
        return pairs;
    }
}
