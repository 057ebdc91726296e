package io.millrace.sql.function;

import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/**
 * Floating-point arithmetic, which fails on overflow and underflow. It uses {@link StrictMath}, because a view must get
 * the same result on every node when it retracts a row.
 */
final class FloatFunctions {

    private static final String ONE = "(float8) float8";
    private static final double RADIANS_PER_DEGREE = 0.017453292519943295;

    private FloatFunctions() {}

    static void declare(Routines routines) {
        arithmetic(routines, "+", Double::sum, (_, _) -> 0);
        arithmetic(routines, "-", (a, b) -> a - b, (_, _) -> 0);
        arithmetic(routines, "*", (a, b) -> a * b, (a, b) -> a == 0 ? a : b);
        arithmetic(routines, "/", FloatFunctions::divide, (a, b) -> Double.isInfinite(b) ? 0 : a);
        routines.unary("+(float4) float4", a -> a);
        routines.unary("-(float4) float4", (Float a) -> -a);
        routines.unary("abs,@(float4) float4", (Float a) -> Math.abs(a));
        unary(routines, "+", a -> a);
        unary(routines, "-", a -> -a);
        unary(routines, "abs,@", Math::abs);
        unary(routines, "ceil,ceiling", Math::ceil);
        unary(routines, "floor", Math::floor);
        unary(routines, "round", Math::rint);
        unary(routines, "trunc", a -> a < 0 ? Math.ceil(a) : Math.floor(a));
        unary(routines, "sign", a -> Double.isNaN(a) ? 0 : Math.signum(a) + 0.0);
        unary(routines, "sqrt,|/", FloatFunctions::sqrt);
        unary(routines, "cbrt,||/", StrictMath::cbrt);
        unary(
                routines,
                "exp",
                a -> check(a == 1 ? Math.E : StrictMath.exp(a), Double.isInfinite(a), Double.isInfinite(a)));
        unary(routines, "ln", a -> StrictMath.log(checkLogarithm(a)));
        unary(routines, "log,log10", a -> StrictMath.log10(checkLogarithm(a)));
        unary(routines, "degrees", a -> check(a / RADIANS_PER_DEGREE, Double.isInfinite(a), a == 0));
        unary(routines, "radians", a -> check(a * RADIANS_PER_DEGREE, Double.isInfinite(a), a == 0));
        trigonometric(routines, "sin", StrictMath::sin);
        trigonometric(routines, "cos", StrictMath::cos);
        trigonometric(routines, "tan", StrictMath::tan);
        trigonometric(routines, "asin", StrictMath::asin);
        trigonometric(routines, "acos", StrictMath::acos);
        trigonometric(routines, "atan", StrictMath::atan);
        routines.binary("atan2(float8,float8) float8", (Double a, Double b) -> StrictMath.atan2(a, b));
        routines.binary("power,pow,^(float8,float8) float8", FloatFunctions::power);
        routines.strict("pi() float8", _ -> Math.PI);
        routines.strict("random() float8", _ -> ThreadLocalRandom.current().nextDouble());
    }

    /** @param zeroIfExact returns 0 if a result of zero is not an underflow */
    private static void arithmetic(
            Routines routines, String name, DoubleBinaryOperator operation, DoubleBinaryOperator zeroIfExact) {
        for (String types : List.of(
                "(float4,float4) float4",
                "(float4,float8) float8",
                "(float8,float4) float8",
                "(float8,float8) float8")) {
            boolean single = types.endsWith("4");
            routines.binary(name + types, (Number left, Number right) -> {
                double a = left.doubleValue();
                double b = right.doubleValue();
                double result = single ? (float) operation.applyAsDouble(a, b) : operation.applyAsDouble(a, b);
                if (result == 0 || Double.isInfinite(result)) {
                    check(result, Double.isInfinite(a) || Double.isInfinite(b), zeroIfExact.applyAsDouble(a, b) == 0);
                }
                return single ? (Object) (float) result : (Object) result;
            });
        }
    }

    private static void unary(Routines routines, String name, DoubleUnaryOperator function) {
        routines.unary(name + ONE, (Double a) -> function.applyAsDouble(a));
    }

    private static void trigonometric(Routines routines, String name, DoubleUnaryOperator function) {
        unary(routines, name, a -> {
            double result = function.applyAsDouble(a);
            if (Double.isNaN(result) && !Double.isNaN(a)) {
                throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("input is out of range");
            }
            return result;
        });
    }

    static double check(double result, boolean mayBeInfinite, boolean mayBeZero) {
        if ((Double.isInfinite(result) && !mayBeInfinite) || (result == 0 && !mayBeZero)) {
            throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
                    "value out of range: " + (result == 0 ? "underflow" : "overflow"));
        }
        return result;
    }

    private static double divide(double dividend, double divisor) {
        if (divisor == 0 && !Double.isNaN(dividend)) {
            throw IntegerFunctions.divisionByZero();
        }
        return dividend / divisor;
    }

    private static double sqrt(double value) {
        if (value < 0) {
            throw SqlState.INVALID_ARGUMENT_FOR_POWER.error("cannot take square root of a negative number");
        }
        return Math.sqrt(value);
    }

    static double checkLogarithm(double value) {
        if (value <= 0) {
            throw SqlState.INVALID_ARGUMENT_FOR_LOGARITHM.error(
                    "cannot take logarithm of " + (value == 0 ? "zero" : "a negative number"));
        }
        return value;
    }

    static void checkPower(double base, double exponent, boolean integral) {
        if (base == 0 && exponent < 0) {
            throw SqlState.INVALID_ARGUMENT_FOR_POWER.error("zero raised to a negative power is undefined");
        }
        if (base < 0 && !integral) {
            throw SqlState.INVALID_ARGUMENT_FOR_POWER.error(
                    "a negative number raised to a non-integer power yields a complex result");
        }
    }

    private static Object power(Double base, Double exponent) {
        if (base == 1 || (base == -1 && exponent.isInfinite())) {
            return 1.0;
        }
        checkPower(base, exponent, exponent.isNaN() || Math.floor(exponent) == exponent);
        boolean infinite = base.isInfinite() || exponent.isInfinite();
        return check(StrictMath.pow(base, exponent), infinite, infinite || base == 0);
    }
}
