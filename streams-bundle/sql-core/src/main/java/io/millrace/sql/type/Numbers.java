package io.millrace.sql.type;

import io.millrace.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ranges and the text of the number types. */
public final class Numbers {

    private static final int MAX_SCALE = 16_383;
    private static final int MAX_INTEGER_DIGITS = 131_072;
    private static final Pattern INTEGER = Pattern.compile("[+-]?\\d++");
    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)(?:[eE]([+-]?\\d++))?");

    private Numbers() {}

    /** Returns the value, which must be in the range of the integer type. */
    public static long checkRange(long value, Kind kind) {
        boolean fits = switch (kind) {
            case INT2 -> value == (short) value;
            case INT4 -> value == (int) value;
            case OID -> value >>> 32 == 0;
            default -> true;
        };
        if (!fits) {
            throw outOfRange(kind);
        }
        return value;
    }

    public static SqlException outOfRange(Kind kind) {
        return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(SqlType.of(kind).sqlName() + " out of range");
    }

    /** Returns the number as a valid numeric value: within the type's range, and with a scale that is not negative. */
    public static BigDecimal numeric(BigDecimal value) {
        if (value.scale() > MAX_SCALE || (long) value.precision() - value.scale() > MAX_INTEGER_DIGITS) {
            throw numericOverflow();
        }
        return value.scale() < 0 ? value.setScale(0) : value;
    }

    public static SqlException numericOverflow() {
        return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value overflows numeric format");
    }

    /** Returns the same number without trailing zeros in its fraction. */
    public static BigDecimal trimScale(BigDecimal value) {
        return value.scale() == 0 ? value : numeric(value.stripTrailingZeros());
    }

    static long parseInteger(String text, Kind kind) {
        String digits = Whitespace.trim(text);
        if (!INTEGER.matcher(digits).matches()) {
            throw TextFormat.invalid(SqlType.of(kind), text);
        }
        try {
            return checkRange(Long.parseLong(digits), kind);
        } catch (NumberFormatException | SqlException e) {
            throw outOfRange(text, kind);
        }
    }

    public static BigDecimal parseNumeric(String text) {
        Matcher match = DECIMAL.matcher(Whitespace.trim(text));
        if (!match.matches()) {
            throw special(text) != null
                    ? SqlException.unsupported("NaN or infinity as a numeric")
                    : TextFormat.invalid(SqlType.NUMERIC, text);
        }
        if (match.end(1) > MAX_INTEGER_DIGITS + MAX_SCALE || match.end(2) - match.start(2) > 9) {
            throw numericOverflow();
        }
        return numeric(new BigDecimal(match.group()));
    }

    /** Returns a {@code Float} or a {@code Double}. */
    public static Object parseFloat(String text, Kind kind) {
        Matcher match = DECIMAL.matcher(Whitespace.trim(text));
        Double value = match.matches()
                ? Double.valueOf(
                        kind == Kind.FLOAT4 ? Float.parseFloat(match.group()) : Double.parseDouble(match.group()))
                : special(text);
        if (value == null) {
            throw TextFormat.invalid(SqlType.of(kind), text);
        }
        if (match.hasMatch()
                && (value.isInfinite() || (value == 0 && match.group(1).chars().anyMatch(c -> c > '0')))) {
            throw outOfRange(text, kind);
        }
        return kind == Kind.FLOAT4 ? (Object) value.floatValue() : value;
    }

    private static Double special(String text) {
        return switch (Whitespace.trim(text).toLowerCase(Locale.ROOT)) {
            case "nan" -> Double.NaN;
            case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            default -> null;
        };
    }

    private static SqlException outOfRange(String text, Kind kind) {
        return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value \"" + text + "\" is out of range for type "
                + SqlType.of(kind).sqlName());
    }

    /** Formats a {@code Float} or {@code Double} with the fewest digits that identify it. */
    static String formatFloat(Number number) {
        double value = number.doubleValue();
        if (!Double.isFinite(value)) {
            return number.toString();
        }
        if (value == 0) {
            return 1 / value < 0 ? "-0" : "0";
        }
        BigDecimal decimal = shortest(number).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        if (exponent >= -4 && exponent < (number instanceof Float ? 6 : 15)) {
            return decimal.toPlainString();
        }
        return decimal.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e-" : "e+")
                + DateTimeText.pad(Math.abs(exponent), 2);
    }

    /**
     * Java's shortest form differs from PostgreSQL's at the extremes: it has at least two digits, and it may lie exactly
     * halfway between two floats.
     */
    private static BigDecimal shortest(Number number) {
        boolean single = number instanceof Float;
        double size = Math.abs(number.doubleValue());
        if (size < (single ? 0x1p23 : 0x1p52) && size >= (single ? Float.MIN_NORMAL : Double.MIN_NORMAL)) {
            return new BigDecimal(number.toString());
        }
        BigDecimal exact = new BigDecimal(size);
        BigDecimal above = new BigDecimal(single ? Math.ulp((float) size) : Math.ulp(size)).divide(BigDecimal.TWO);
        BigDecimal below = exact.subtract(new BigDecimal(single ? Math.nextDown((float) size) : Math.nextDown(size)))
                .divide(BigDecimal.TWO);
        for (int digits = 1; ; digits++) {
            for (RoundingMode mode : List.of(RoundingMode.HALF_EVEN, RoundingMode.UP)) {
                BigDecimal candidate = exact.round(new MathContext(digits, mode));
                if (candidate.compareTo(exact.subtract(below)) > 0 && candidate.compareTo(exact.add(above)) < 0) {
                    return number.doubleValue() < 0 ? candidate.negate() : candidate;
                }
            }
        }
    }
}
