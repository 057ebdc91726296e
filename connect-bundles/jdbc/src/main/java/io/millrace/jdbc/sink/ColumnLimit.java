package io.millrace.jdbc.sink;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The capacity of a column type. Finds the wider type that a value needs if it exceeds the capacity.
 *
 * @param type   the PostgreSQL type, without its length
 * @param length the maximum length of a string, or the precision of a decimal
 * @param scale  the scale of a decimal
 */
record ColumnLimit(String type, int length, int scale) {

    private static final Pattern TIME = Pattern.compile("time(\\(\\d\\))? without time zone");
    /** MySQL's {@code TIME} may be negative or longer than a day. */
    private static final Pattern DURATION =
            Pattern.compile("(?!24:00:00(\\.0*)?$)(-\\d+|2[4-9]|[3-9]\\d|\\d{3}):\\d\\d:\\d\\d(\\.\\d+)?");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
    private static final Pattern DECLARED =
            Pattern.compile("(smallint|integer|bigint|real)|(numeric|character varying)\\((\\d+)(?:,(-?\\d+))?\\)");

    /**
     * @param declared as {@code format_type} prints it
     * @return null if the type has no limit that widening could lift
     */
    static ColumnLimit of(String declared) {
        if (TIME.matcher(declared).matches()) {
            return new ColumnLimit("time", 0, 0);
        }
        Matcher parts = DECLARED.matcher(declared);
        if (!parts.matches()) {
            return null;
        }
        return parts.group(1) != null
                ? new ColumnLimit(declared, 0, 0)
                : new ColumnLimit(
                        parts.group(2),
                        Integer.parseInt(parts.group(3)),
                        parts.group(4) == null ? 0 : Integer.parseInt(parts.group(4)));
    }

    /** @return the wider type that the value needs; null if it fits or is of an unrelated type */
    String widerType(Object value) {
        return switch (type) {
            case "smallint" -> widerType(value, Short.MIN_VALUE, Short.MAX_VALUE);
            case "integer" -> widerType(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case "bigint" -> widerType(value, Long.MIN_VALUE, Long.MAX_VALUE);
            case "real" ->
                value instanceof Double number
                                && (float) (double) number != number
                                && !Float.toString((float) (double) number).equals(number.toString())
                        ? "double precision"
                        : null;
            case "time" ->
                value instanceof String text && DURATION.matcher(text).matches() ? "interval" : null;
            case "numeric" -> value instanceof BigDecimal number && !fits(number) ? "numeric" : null;
            default ->
                value instanceof String text && text.length() > length && text.codePointCount(0, text.length()) > length
                        ? "text"
                        : null;
        };
    }

    private static String widerType(Object value, long min, long max) {
        return switch (value) {
            case Integer number -> number < min || number > max ? "integer" : null;
            case Long number ->
                number >= min && number <= max ? null : number == (int) (long) number ? "integer" : "bigint";
            case BigDecimal number ->
                number.stripTrailingZeros().scale() <= 0
                                && number.compareTo(BigDecimal.valueOf(min)) >= 0
                                && number.compareTo(BigDecimal.valueOf(max)) <= 0
                        ? null
                        : "numeric";
            case null, default -> null;
        };
    }

    private boolean fits(BigDecimal number) {
        return number.setScale(scale, RoundingMode.DOWN).compareTo(number) == 0
                && number.precision() - number.scale() <= length - scale;
    }

    /** @return the type that an integer column needs for a CDC string after a source type change; null if it fits */
    String typeForString(String text) {
        if (!type.equals("smallint") && !type.equals("integer") && !type.equals("bigint")) {
            return null;
        }
        return NUMBER.matcher(text).matches() ? widerType(new BigDecimal(text)) : "text";
    }
}
