package io.millrace.sql.function;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.TextFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.ZoneId;
import java.util.List;
import java.util.function.UnaryOperator;

/** Which types convert to which, and how. */
public final class Casts {

    /** Where a conversion is allowed. Each context includes those before it. */
    public enum Context {
        IMPLICIT,
        ASSIGNMENT,
        EXPLICIT,
        NEVER
    }

    private static final long POSTGRES_EPOCH = DateTimes.POSTGRES_EPOCH_DAY * DateTimes.DAY;

    private Casts() {}

    public static Context context(SqlType from, SqlType to) {
        if (from.is(Kind.UNKNOWN) || from.unconstrained().equals(to.unconstrained())) {
            return Context.IMPLICIT;
        }
        if (from.array() && to.array()) {
            return to.isVector() ? Context.NEVER : context(from.element(), to.element());
        }
        if (to.is(Kind.CHAR)) {
            return from.isString() ? Context.ASSIGNMENT : Context.NEVER;
        }
        if (to.isString()) {
            return from.isString() ? Context.IMPLICIT : Context.ASSIGNMENT;
        }
        if (from.isString()) {
            return to.is(Kind.REGCLASS) ? Context.IMPLICIT : Context.EXPLICIT;
        }
        if (from.array() || to.array()) {
            return Context.NEVER;
        }
        if (from.isNumber() && to.isNumber()) {
            return from.kind().compareTo(to.kind()) < 0 ? Context.IMPLICIT : Context.ASSIGNMENT;
        }
        if (to.is(Kind.OID) || to.isNamedOid()) {
            return from.isInteger() || from.is(Kind.OID) || (from.isNamedOid() && to.is(Kind.OID))
                    ? Context.IMPLICIT
                    : Context.NEVER;
        }
        if (from.is(Kind.JSONB) && (to.isNumber() || to.is(Kind.BOOL))) {
            return Context.EXPLICIT;
        }
        return switch (from.kind() + ">" + to.kind()) {
            case "DATE>TIMESTAMP", "DATE>TIMESTAMPTZ", "TIMESTAMP>TIMESTAMPTZ", "TIME>INTERVAL" -> Context.IMPLICIT;
            case "TIMESTAMP>DATE",
                    "TIMESTAMP>TIME",
                    "TIMESTAMPTZ>DATE",
                    "TIMESTAMPTZ>TIME",
                    "TIMESTAMPTZ>TIMESTAMP",
                    "INTERVAL>TIME",
                    "JSON>JSONB",
                    "JSONB>JSON",
                    "OID>INT4",
                    "OID>INT8",
                    "REGCLASS>INT4",
                    "REGCLASS>INT8",
                    "REGTYPE>INT4",
                    "REGTYPE>INT8" -> Context.ASSIGNMENT;
            case "BOOL>INT4", "INT4>BOOL" -> Context.EXPLICIT;
            default -> Context.NEVER;
        };
    }

    public static boolean isImplicit(SqlType from, SqlType to) {
        return context(from, to) == Context.IMPLICIT;
    }

    public static boolean dependsOnZone(SqlType from, SqlType to) {
        return (from.kind() == Kind.TIMESTAMPTZ) != (to.kind() == Kind.TIMESTAMPTZ);
    }

    /**
     * Returns the conversion of an assignment to a column, which also accepts NULL.
     *
     * @throws SqlException if there is no cast between the types
     */
    public static UnaryOperator<Object> converter(SqlType from, SqlType to, ZoneId zone) {
        return converter(from, to, zone, false);
    }

    /** @param truncate whether a string that is too long is cut, as by an explicit cast */
    static UnaryOperator<Object> converter(SqlType from, SqlType to, ZoneId zone, boolean truncate) {
        if (context(from, to) == Context.NEVER) {
            throw SqlState.CANNOT_COERCE.error("cannot cast type " + from.sqlName() + " to " + to.sqlName());
        }
        if (to.array()) {
            UnaryOperator<Object> element =
                    converter(from.array() ? from.element() : to.element(), to.element(), zone, truncate);
            return value -> value == null
                    ? null
                    : Exprs.map((List<?>) (from.array() ? value : TextFormat.parse(to, (String) value, zone)), element);
        }
        UnaryOperator<Object> conversion = conversion(from, to, zone);
        return value -> {
            Object converted = value == null ? null : conversion.apply(value);
            return converted == null || to.precision() < 0 ? converted : constrain(converted, to, truncate);
        };
    }

    private static UnaryOperator<Object> conversion(SqlType from, SqlType to, ZoneId zone) {
        if (from.is(to.kind())) {
            return value -> value;
        }
        if (from.isString() || from.is(Kind.UNKNOWN)) {
            return value -> TextFormat.parse(to, (String) value, zone);
        }
        if (to.isString()) {
            return from.is(Kind.BOOL) && !to.is(Kind.NAME)
                    ? Object::toString
                    : value -> TextFormat.format(from, value, zone);
        }
        if (from.is(Kind.JSONB) && !to.is(Kind.JSON)) {
            return value -> fromJson((Jsonb) value, to);
        }
        return switch (to.kind()) {
            case BOOL -> value -> (Long) value != 0;
            case INT2, INT4, INT8, OID, NUMERIC, FLOAT4, FLOAT8 -> value -> toNumber(value, to.kind());
            case JSON -> Object::toString;
            case JSONB -> value -> Jsonb.parse((String) value);
            case INTERVAL -> value -> new Interval(0, 0, (Long) value);
            case DATE, TIME, TIMESTAMP, TIMESTAMPTZ ->
                from.is(Kind.INTERVAL)
                        ? value -> Math.floorMod(((Interval) value).micros(), DateTimes.DAY)
                        : value -> toDateTime((Long) value, from.kind(), to.kind(), zone);
            default -> throw SqlException.unsupported("this cast to " + to.sqlName());
        };
    }

    private static Object fromJson(Jsonb json, SqlType to) {
        return switch (json.root()) {
            case null -> null;
            case Boolean flag when to.is(Kind.BOOL) -> flag;
            case BigDecimal number when to.isNumber() -> toNumber(number, to.kind());
            default ->
                throw SqlState.INVALID_PARAMETER_VALUE.error(
                        "cannot cast jsonb " + json.typeName() + " to type " + to.sqlName());
        };
    }

    private static Object toDateTime(long value, Kind from, Kind to, ZoneId zone) {
        if (DateTimes.isInfinite(value)) {
            return to == Kind.TIME ? null : (Object) value;
        }
        long local = switch (from) {
            case DATE -> value * DateTimes.DAY;
            case TIMESTAMPTZ -> DateTimes.toLocal(value, zone);
            default -> value;
        };
        return switch (to) {
            case DATE -> Math.floorDiv(local, DateTimes.DAY);
            case TIME -> Math.floorMod(local, DateTimes.DAY);
            case TIMESTAMPTZ -> DateTimes.toInstant(local, zone);
            default -> local;
        };
    }

    static Object toNumber(Object value, Kind to) {
        return switch (to) {
            case NUMERIC -> toNumeric(value);
            case FLOAT4, FLOAT8 -> toFloat(value, to);
            default -> Numbers.checkRange(toLong(value, to), to);
        };
    }

    private static long toLong(Object value, Kind to) {
        return switch (value) {
            case Long number -> number;
            case Boolean flag -> flag ? 1 : 0;
            case NamedOid named -> named.oid();
            case BigDecimal number -> {
                BigInteger rounded = number.setScale(0, RoundingMode.HALF_UP).toBigInteger();
                if (rounded.bitLength() > 63) {
                    throw Numbers.outOfRange(to);
                }
                yield rounded.longValue();
            }
            default -> {
                double rounded = Math.rint(((Number) value).doubleValue());
                if (!(rounded >= -0x1p63 && rounded < 0x1p63)) {
                    throw Numbers.outOfRange(to);
                }
                yield (long) rounded;
            }
        };
    }

    /** A float keeps only the digits that are certain: 6 for real, 15 for double precision. */
    private static BigDecimal toNumeric(Object value) {
        if (value instanceof Long number) {
            return BigDecimal.valueOf(number);
        }
        if (value instanceof BigDecimal number) {
            return number;
        }
        double real = ((Number) value).doubleValue();
        if (!Double.isFinite(real)) {
            throw SqlException.unsupported("NaN or infinity as a numeric");
        }
        return Numbers.numeric(new BigDecimal(real)
                .round(new MathContext(value instanceof Float ? 6 : 15, RoundingMode.HALF_EVEN))
                .stripTrailingZeros());
    }

    private static Object toFloat(Object value, Kind to) {
        Number number = (Number) value;
        double result = to == Kind.FLOAT4 ? number.floatValue() : number.doubleValue();
        boolean exact = number instanceof BigDecimal;
        boolean wasZero = exact ? ((BigDecimal) number).signum() == 0 : number.doubleValue() == 0;
        FloatFunctions.check(result, !exact && Double.isInfinite(number.doubleValue()), wasZero);
        return to == Kind.FLOAT4 ? (Object) (float) result : (Object) result;
    }

    private static Object constrain(Object value, SqlType type, boolean truncate) {
        return switch (value) {
            case BigDecimal number -> {
                BigDecimal rounded = number.setScale(type.scale(), RoundingMode.HALF_UP);
                if (rounded.precision() > type.precision()) {
                    throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
                            "numeric field overflow: the value does not fit " + type.sqlName());
                }
                yield rounded;
            }
            case String text -> {
                String cut = TextFunctions.left(text, type.precision());
                if (!truncate && text.chars().skip(cut.length()).anyMatch(c -> c != ' ')) {
                    throw SqlState.STRING_DATA_RIGHT_TRUNCATION.error("value too long for type " + type.sqlName());
                }
                yield cut;
            }
            default -> roundTime((Long) value, type);
        };
    }

    /** Rounds halves away from PostgreSQL's epoch. */
    private static long roundTime(long micros, SqlType type) {
        if (DateTimes.isInfinite(micros)) {
            return micros;
        }
        long epoch = type.is(Kind.TIME) ? 0 : POSTGRES_EPOCH;
        long unit = Math.powExact(10L, 6 - type.precision());
        return DateTimes.checkTimestamp(
                epoch + Long.signum(micros - epoch) * ((Math.abs(micros - epoch) + unit / 2) / unit * unit));
    }
}
