package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.function.Casts;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Reads the JSON value of one column. */
final class JsonValues {

    /** Stands for a value that the type would round or cut. */
    static final Object INEXACT = new Object();

    private static final byte[] NULL = "null".getBytes(UTF_8);
    private static final long NO_MATCH = Long.MIN_VALUE;

    private final SqlType type;
    private final boolean own;
    private final String encoding;
    private final SqlType encodedType;
    private final UnaryOperator<Object> constraint;

    /** @param encoding see {@link ConnectTypes}; null for plain JSON */
    JsonValues(SqlType type, boolean own, String encoding) {
        this.type = type;
        this.own = own;
        this.encoding = encoding;
        this.encodedType = encoding == null ? null : ConnectTypes.type(encoding);
        this.constraint = own || type.precision() < 0
                ? UnaryOperator.identity()
                : Casts.converter(type.unconstrained(), type, ZoneOffset.UTC);
    }

    /** @throws SqlException if the value does not fit the type */
    Object read(byte[] json, int start, int end) {
        if (json[start] == 'n' && Arrays.equals(json, start, end, NULL, 0, NULL.length)) {
            // RowFormat omits a jsonb column that is NULL.
            return own && type.is(SqlType.Kind.JSONB) ? new Jsonb(null) : null;
        }
        return constraint.apply(unconstrained(json, start, end));
    }

    /** As {@link #read}, but may return {@link #INEXACT}. */
    Object readExactly(byte[] json, int start, int end) {
        if (json[start] == 'n' || type.array()) {
            return read(json, start, end);
        }
        Object value = unconstrained(json, start, end);
        Object constrained = constraint.apply(value);
        boolean exact = switch (type.kind()) {
            case NUMERIC -> ((BigDecimal) value).compareTo((BigDecimal) constrained) == 0;
            case FLOAT4 ->
                json[start] != '"'
                        && json[start] != '{'
                        && Double.parseDouble(text(json, start, end))
                                == Double.parseDouble(Float.toString(((Number) value).floatValue()));
            case DATE -> encodedType == null || encodedType.is(SqlType.Kind.DATE);
            default -> Objects.equals(value, constrained);
        };
        return exact ? constrained : INEXACT;
    }

    /** Reads PostgreSQL's text form. */
    Object parse(String text) {
        return constraint.apply(TextFormat.parse(type, text, ZoneOffset.UTC));
    }

    private Object unconstrained(byte[] json, int start, int end) {
        boolean quoted = json[start] == '"';
        if (encoding == null && !type.array()) {
            switch (type.kind()) {
                case INT2, INT4, INT8 -> {
                    long number = integer(json, start, end);
                    if (number != NO_MATCH) {
                        return Numbers.checkRange(number, type.kind());
                    }
                }
                case TIMESTAMP, TIMESTAMPTZ -> {
                    long micros = quoted ? timestamp(json, start + 1, end - 1) : NO_MATCH;
                    if (micros != NO_MATCH) {
                        return micros;
                    }
                }
                case TEXT, VARCHAR -> {
                    return quoted ? string(json, start, end) : text(json, start, end);
                }
                case NUMERIC, FLOAT4, FLOAT8 -> {
                    return TextFormat.parse(
                            type, quoted ? string(json, start, end) : text(json, start, end), ZoneOffset.UTC);
                }
                case JSON -> {
                    return TextFormat.parse(
                            type, own ? string(json, start, end) : text(json, start, end), ZoneOffset.UTC);
                }
                default -> {}
            }
        }
        return convert(
                type,
                quoted
                        ? string(json, start, end)
                        : Jsonb.parse(text(json, start, end)).root());
    }

    private Object convert(SqlType target, Object tree) {
        if (tree == null) {
            return null;
        }
        if (target.array()) {
            return tree instanceof List<?> elements
                    ? Exprs.map(elements, element -> convert(target.element(), element))
                    : TextFormat.parse(
                            target, tree instanceof String text ? text : new Jsonb(tree).toString(), ZoneOffset.UTC);
        }
        Object value = encoding == null ? tree : ConnectTypes.decode(encoding, tree);
        if (value instanceof Long time) {
            return Casts.converter(encodedType, target.unconstrained(), ZoneOffset.UTC)
                    .apply(time);
        }
        SqlType.Kind kind = target.kind();
        if ((kind == SqlType.Kind.JSONB || kind == SqlType.Kind.JSON) && !ConnectTypes.JSON.equals(encoding)) {
            return kind == SqlType.Kind.JSONB ? new Jsonb(value) : new Jsonb(value).toString();
        }
        if (value instanceof BigDecimal number && target.category() == 'D') {
            return ConnectTypes.plainTime(target, number);
        }
        if (value instanceof String text && kind == SqlType.Kind.BYTEA && !text.startsWith("\\x")) {
            return new Bytes(ConnectTypes.base64(text));
        }
        return TextFormat.parse(
                target, value instanceof String text ? text : new Jsonb(value).toString(), ZoneOffset.UTC);
    }

    /** Reads a string, given the range that includes its quotes. */
    static String string(byte[] json, int start, int end) {
        return JsonBytes.isPlain(json, start + 1, end - 1)
                ? new String(json, start + 1, end - start - 2, ISO_8859_1)
                : (String) Jsonb.parse(text(json, start, end)).root();
    }

    private static String text(byte[] json, int start, int end) {
        return TextFormat.decodeUtf8(json, start, end - start);
    }

    private static long integer(byte[] json, int start, int end) {
        boolean negative = json[start] == '-';
        int first = negative ? start + 1 : start;
        long number = first == end || end - first > 18 ? -1 : digits(json, first, end);
        return number < 0 ? NO_MATCH : negative ? -number : number;
    }

    /** Returns -1 if the range has anything but digits. */
    private static long digits(byte[] json, int start, int end) {
        long number = 0;
        for (int at = start; at < end; at++) {
            int digit = json[at] - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    /** The common form {@code 2026-01-31T10:00:00.123Z}. All others are left to the general parser. */
    private static long timestamp(byte[] json, int start, int limit) {
        int end = json[limit - 1] == 'Z' ? limit - 1 : limit;
        int length = end - start;
        if (length < 19
                || length == 20
                || length > 26
                || json[start + 4] != '-'
                || json[start + 7] != '-'
                || (json[start + 10] != 'T' && json[start + 10] != ' ')
                || json[start + 13] != ':'
                || json[start + 16] != ':'
                || (length > 19 && json[start + 19] != '.')) {
            return NO_MATCH;
        }
        long year = digits(json, start, start + 4);
        long month = digits(json, start + 5, start + 7);
        long day = digits(json, start + 8, start + 10);
        long hour = digits(json, start + 11, start + 13);
        long minute = digits(json, start + 14, start + 16);
        long second = digits(json, start + 17, start + 19);
        long fraction = digits(json, start + 20, end);
        if (year < 1
                || month < 1
                || month > 12
                || day < 1
                || (hour | minute | second | fraction) < 0
                || hour > 23
                || minute > 59
                || second > 59) {
            return NO_MATCH;
        }
        LocalDate first = LocalDate.of((int) year, (int) month, 1);
        for (int i = Math.max(length, 20); i < 26; i++) {
            fraction *= 10;
        }
        return day > first.lengthOfMonth()
                ? NO_MATCH
                : (first.toEpochDay() + day - 1) * DateTimes.DAY
                        + hour * DateTimes.HOUR
                        + minute * DateTimes.MINUTE
                        + second * DateTimes.SECOND
                        + fraction;
    }
}
