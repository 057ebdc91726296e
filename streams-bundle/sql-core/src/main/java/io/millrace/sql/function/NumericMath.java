package io.millrace.sql.function;

import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * The numeric operations whose results must be rounded. PostgreSQL estimates the size of a result, and gives it at least 16
 * significant digits and no fewer fractional digits than its operands. Some estimates use its digits in base 10,000.
 */
final class NumericMath {

    private static final int SIGNIFICANT_DIGITS = 16;
    private static final int MAX_SCALE = 1000;
    private static final int GUARD_DIGITS = 30;
    private static final double LOG10_E = 0.434294481903252;
    private static final BigDecimal NEAR_ONE = new BigDecimal("0.1");

    private NumericMath() {}

    /** Returns the exponent of the leading decimal digit. */
    private static int magnitude(BigDecimal value) {
        return value.precision() - value.scale() - 1;
    }

    /** Returns the exponent of the leading digit in base 10,000. */
    private static int weight(BigDecimal value) {
        return value.signum() == 0 ? 0 : Math.floorDiv(magnitude(value), 4);
    }

    private static int leadingDigit(BigDecimal value) {
        return value.abs().scaleByPowerOfTen(-4 * weight(value)).intValue();
    }

    private static int scale(int resultMagnitude, int operandScale) {
        return Math.clamp(Math.max(SIGNIFICANT_DIGITS - resultMagnitude, operandScale), 0, MAX_SCALE);
    }

    static BigDecimal divide(BigDecimal dividend, BigDecimal divisor) {
        if (divisor.signum() == 0) {
            throw IntegerFunctions.divisionByZero();
        }
        int weight = weight(dividend) - weight(divisor) - (leadingDigit(dividend) <= leadingDigit(divisor) ? 1 : 0);
        return Numbers.numeric(dividend.divide(
                divisor, scale(4 * weight, Math.max(dividend.scale(), divisor.scale())), RoundingMode.HALF_UP));
    }

    static BigDecimal sqrt(BigDecimal value) {
        if (value.signum() < 0) {
            throw SqlState.INVALID_ARGUMENT_FOR_POWER.error("cannot take square root of a negative number");
        }
        return sqrt(value, scale(2 * weight(value) + 1, value.scale()));
    }

    static BigDecimal sqrt(BigDecimal value, int scale) {
        BigInteger root =
                value.scaleByPowerOfTen(2 * (scale + 1)).toBigInteger().sqrt();
        return new BigDecimal(root, scale + 1).setScale(scale, RoundingMode.HALF_UP);
    }

    static BigDecimal exp(BigDecimal value) {
        if (value.doubleValue() >= 6000) {
            throw Numbers.numericOverflow();
        }
        if (value.doubleValue() <= -6000) {
            return BigDecimal.ZERO.setScale(MAX_SCALE);
        }
        int magnitude = (int) (value.doubleValue() * LOG10_E);
        int scale = scale(magnitude, value.scale());
        return exp(value, digits(magnitude + scale)).setScale(scale, RoundingMode.HALF_UP);
    }

    static BigDecimal ln(BigDecimal value) {
        int scale = scale(logMagnitude(value), value.scale());
        return ln(value, digits(scale)).setScale(scale, RoundingMode.HALF_UP);
    }

    static BigDecimal log(BigDecimal base, BigDecimal value) {
        int magnitude = -logMagnitude(base) + logMagnitude(value);
        if (base.compareTo(BigDecimal.ONE) == 0) {
            throw IntegerFunctions.divisionByZero();
        }
        int scale = scale(magnitude, Math.max(base.scale(), value.scale()));
        MathContext context = digits(magnitude + scale);
        return ln(value, context).divide(ln(base, context), scale, RoundingMode.HALF_UP);
    }

    static BigDecimal power(BigDecimal base, BigDecimal exponent) {
        BigDecimal whole = exponent.setScale(0, RoundingMode.DOWN);
        boolean integral = whole.compareTo(exponent) == 0;
        FloatFunctions.checkPower(base.signum(), exponent.signum(), integral);
        int operandScale = Math.max(base.scale(), exponent.scale());
        if (base.signum() == 0) {
            return BigDecimal.valueOf(exponent.signum() == 0 ? 1 : 0).setScale(scale(0, integral ? operandScale : 0));
        }
        double magnitude = exponent.doubleValue() * (integral ? leadingLog10(base.abs()) : log10(base.abs()));
        if (!(Math.abs(magnitude) < MAX_SCALE) || whole.precision() > 8) {
            throw SqlException.unsupported("a numeric power of this size");
        }
        int scale = scale((int) magnitude, operandScale);
        MathContext context = digits((int) magnitude + scale + whole.precision());
        if (integral) {
            return base.pow(whole.intValue(), context).setScale(scale, RoundingMode.HALF_UP);
        }
        // PostgreSQL's estimate is imprecise here, and decides the scale if the result is close to a power of ten.
        if (Math.abs(magnitude - Math.rint(magnitude)) < 1e-6 && Math.rint(magnitude) != 0) {
            BigDecimal rough = ln(base, digits(8)).setScale(Math.max(0, 8 - logMagnitude(base)), RoundingMode.HALF_UP);
            scale = scale(
                    (int) (rough.multiply(exponent)
                                    .setScale(rough.scale(), RoundingMode.HALF_UP)
                                    .doubleValue()
                            * LOG10_E),
                    operandScale);
        }
        return exp(ln(base, context).multiply(exponent, context), context).setScale(scale, RoundingMode.HALF_UP);
    }

    private static MathContext digits(int needed) {
        if (needed > 3 * MAX_SCALE) {
            throw SqlException.unsupported("a numeric result of this size");
        }
        return new MathContext(Math.max(needed, 0) + GUARD_DIGITS, RoundingMode.HALF_EVEN);
    }

    private static double log10(BigDecimal value) {
        return StrictMath.log10(value.scaleByPowerOfTen(-magnitude(value)).doubleValue()) + magnitude(value);
    }

    /**
     * PostgreSQL's estimate for an integer power, from the first four digits of base 10,000. Its rounding decides the scale
     * of a result that is close to a power of ten.
     */
    private static double leadingLog10(BigDecimal value) {
        int first = Math.floorDiv(magnitude(value), 4);
        int last = Math.max(first - 3, Math.floorDiv(-value.stripTrailingZeros().scale(), 4));
        return StrictMath.log10((double) value.scaleByPowerOfTen(-4 * last).longValue()) + 4 * last;
    }

    /** Estimates the magnitude of a natural logarithm. */
    private static int logMagnitude(BigDecimal value) {
        FloatFunctions.checkLogarithm(value.signum());
        BigDecimal distance = value.subtract(BigDecimal.ONE).abs();
        if (distance.compareTo(NEAR_ONE) <= 0) {
            return distance.signum() == 0 ? 0 : magnitude(distance);
        }
        return (int) StrictMath.log10(Math.abs(log10(value) / LOG10_E));
    }

    /** Sums the Taylor series of a halved argument, and squares the sum. */
    private static BigDecimal exp(BigDecimal value, MathContext context) {
        int halvings = value.abs().toBigInteger().bitLength() + 8;
        BigDecimal small = value.divide(BigDecimal.TWO.pow(halvings), context);
        BigDecimal sum = BigDecimal.ONE;
        BigDecimal term = small;
        for (int n = 2; term.signum() != 0 && magnitude(term) > -context.getPrecision(); n++) {
            sum = sum.add(term, context);
            term = term.multiply(small).divide(BigDecimal.valueOf(n), context);
        }
        for (int i = 0; i < halvings; i++) {
            sum = sum.multiply(sum, context);
        }
        return sum;
    }

    /** Takes square roots until the argument is near 1, and sums the series of 2 artanh((x - 1) / (x + 1)). */
    private static BigDecimal ln(BigDecimal value, MathContext context) {
        BigDecimal near = value;
        BigDecimal factor = BigDecimal.TWO;
        while (near.subtract(BigDecimal.ONE).abs().compareTo(NEAR_ONE) > 0) {
            near = near.sqrt(context);
            factor = factor.add(factor);
        }
        BigDecimal power = near.subtract(BigDecimal.ONE).divide(near.add(BigDecimal.ONE), context);
        BigDecimal square = power.multiply(power, context);
        BigDecimal sum = power;
        for (int n = 3; power.signum() != 0 && magnitude(power) > magnitude(sum) - context.getPrecision(); n += 2) {
            power = power.multiply(square, context);
            sum = sum.add(power.divide(BigDecimal.valueOf(n), context), context);
        }
        return sum.multiply(factor, context);
    }
}
