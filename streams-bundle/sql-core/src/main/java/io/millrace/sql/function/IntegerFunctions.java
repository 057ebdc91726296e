package io.millrace.sql.function;

import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.Values;
import java.math.BigInteger;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Integer arithmetic, which fails on overflow. */
final class IntegerFunctions {

    private IntegerFunctions() {}

    static void declare(Routines routines) {
        for (Kind kind : List.of(Kind.INT2, Kind.INT4, Kind.INT8)) {
            String type = kind.typeName();
            String one = "(" + type + ") " + type;
            String two = "(" + type + "," + type + ") " + type;
            routines.binary("+" + two, checked(kind, Math::addExact));
            routines.binary("-" + two, checked(kind, Math::subtractExact));
            routines.binary("*" + two, checked(kind, Math::multiplyExact));
            routines.binary("/" + two, checked(kind, (a, b) -> Math.divideExact(a, divisor(b))));
            routines.binary("%,mod" + two, checked(kind, (a, b) -> a % divisor(b)));
            routines.binary("&" + two, (Long a, Long b) -> a & b);
            routines.binary("|" + two, (Long a, Long b) -> a | b);
            routines.binary("#" + two, (Long a, Long b) -> a ^ b);
            routines.binary("<<(" + type + ",int4) " + type, (Long a, Long b) -> shiftLeft(kind, a, b.intValue()));
            routines.binary(">>(" + type + ",int4) " + type, (Long a, Long b) -> a >> (kind == Kind.INT8 ? b : b & 31));
            routines.unary("~" + one, (Long a) -> ~a);
            routines.unary("+" + one, a -> a);
            routines.unary("-" + one, (Long a) -> negate(kind, a));
            routines.unary("abs,@" + one, (Long a) -> a < 0 ? negate(kind, a) : a);
            if (kind != Kind.INT2) {
                routines.binary(
                        "gcd" + two,
                        checked(
                                kind,
                                (a, b) -> BigInteger.valueOf(a)
                                        .gcd(BigInteger.valueOf(b))
                                        .longValueExact()));
                routines.unary(
                        "to_hex(" + type + ") text",
                        (Long a) -> kind == Kind.INT4 ? Integer.toHexString(a.intValue()) : Long.toHexString(a));
                routines.strict(
                        "generate_series(" + type + "," + type + ") setof " + type,
                        in -> series(in.integer(0), in.integer(1), 1));
                routines.strict(
                        "generate_series(" + type + "," + type + "," + type + ") setof " + type,
                        in -> series(in.integer(0), in.integer(1), in.integer(2)));
            }
        }
    }

    private static BiFunction<Long, Long, Object> checked(Kind kind, LongBinaryOperator operation) {
        return (left, right) -> {
            try {
                return Numbers.checkRange(operation.applyAsLong(left, right), kind);
            } catch (ArithmeticException e) {
                throw Numbers.outOfRange(kind);
            }
        };
    }

    private static long negate(Kind kind, long value) {
        if (value == Long.MIN_VALUE) {
            throw Numbers.outOfRange(kind);
        }
        return Numbers.checkRange(-value, kind);
    }

    private static long shiftLeft(Kind kind, long value, int distance) {
        return switch (kind) {
            case INT2 -> (short) ((int) value << distance);
            case INT4 -> (int) (value << (distance & 31));
            default -> value << distance;
        };
    }

    private static long divisor(long value) {
        if (value == 0) {
            throw divisionByZero();
        }
        return value;
    }

    static SqlException divisionByZero() {
        return SqlState.DIVISION_BY_ZERO.error("division by zero");
    }

    static Iterable<Long> series(long start, long stop, long step) {
        // The next value is null once it would overflow.
        return series(
                start,
                stop,
                Long.signum(step),
                value -> (value + step < value) == (step < 0) ? Long.valueOf(value + step) : null);
    }

    /** Returns the values from the start for as long as they have not passed the stop. */
    static <T> Iterable<T> series(T start, T stop, int direction, UnaryOperator<T> next) {
        if (direction == 0) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("step size cannot equal zero");
        }
        return () -> Stream.iterate(
                        start, value -> value != null && Integer.signum(Values.compare(value, stop)) != direction, next)
                .iterator();
    }
}
