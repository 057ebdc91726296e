package io.millrace.sql.function;

import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** The operators and functions of the type numeric. */
final class NumericFunctions {

    private NumericFunctions() {}

    static void declare(Routines routines) {
        String one = "(numeric) numeric";
        String two = "(numeric,numeric) numeric";
        routines.binary("+" + two, (BigDecimal a, BigDecimal b) -> Numbers.numeric(a.add(b)));
        routines.binary("-" + two, (BigDecimal a, BigDecimal b) -> Numbers.numeric(a.subtract(b)));
        routines.binary("*" + two, (BigDecimal a, BigDecimal b) -> Numbers.numeric(a.multiply(b)));
        routines.binary("/" + two, NumericMath::divide);
        routines.binary(
                "%,mod" + two,
                (BigDecimal a, BigDecimal b) -> a.subtract(quotient(a, b).multiply(b)));
        routines.binary("div" + two, NumericFunctions::quotient);
        routines.binary("gcd" + two, NumericFunctions::gcd);
        routines.binary("power,pow,^" + two, NumericMath::power);
        routines.binary("log" + two, NumericMath::log);
        routines.unary("+" + one, a -> a);
        routines.unary("-" + one, (BigDecimal a) -> a.negate());
        routines.unary("abs,@" + one, (BigDecimal a) -> a.abs());
        routines.unary("sign" + one, (BigDecimal a) -> BigDecimal.valueOf(a.signum()));
        routines.unary("ceil,ceiling" + one, (BigDecimal a) -> round(a, 0, RoundingMode.CEILING));
        routines.unary("floor" + one, (BigDecimal a) -> round(a, 0, RoundingMode.FLOOR));
        routines.unary("round" + one, (BigDecimal a) -> round(a, 0, RoundingMode.HALF_UP));
        routines.unary("trunc" + one, (BigDecimal a) -> round(a, 0, RoundingMode.DOWN));
        routines.binary(
                "round(numeric,int4) numeric", (BigDecimal a, Long scale) -> round(a, scale, RoundingMode.HALF_UP));
        routines.binary(
                "trunc(numeric,int4) numeric", (BigDecimal a, Long scale) -> round(a, scale, RoundingMode.DOWN));
        routines.unary("trim_scale" + one, (BigDecimal a) -> Numbers.trimScale(a));
        routines.unary("scale(numeric) int4", (BigDecimal a) -> (long) a.scale());
        routines.unary("sqrt" + one, (BigDecimal a) -> NumericMath.sqrt(a));
        routines.unary("exp" + one, (BigDecimal a) -> NumericMath.exp(a));
        routines.unary("ln" + one, (BigDecimal a) -> NumericMath.ln(a));
        routines.unary("log,log10" + one, (BigDecimal a) -> NumericMath.log(BigDecimal.TEN, a));
        routines.strict(
                "width_bucket(numeric,numeric,numeric,int4) int4",
                in -> bucket(in.numeric(0), in.numeric(1), in.numeric(2), in.integer(3)));
        routines.strict("generate_series(numeric,numeric) setof numeric", in -> series(in, BigDecimal.ONE));
        routines.strict("generate_series(numeric,numeric,numeric) setof numeric", in -> series(in, in.numeric(2)));
    }

    private static Object series(Arguments in, BigDecimal step) {
        return IntegerFunctions.series(in.numeric(0), in.numeric(1), step.signum(), step::add);
    }

    private static BigDecimal quotient(BigDecimal dividend, BigDecimal divisor) {
        if (divisor.signum() == 0) {
            throw IntegerFunctions.divisionByZero();
        }
        return Numbers.numeric(dividend.divide(divisor, 0, RoundingMode.DOWN));
    }

    private static BigDecimal gcd(BigDecimal a, BigDecimal b) {
        int scale = Math.max(a.scale(), b.scale());
        return new BigDecimal(
                a.setScale(scale).unscaledValue().gcd(b.setScale(scale).unscaledValue()), scale);
    }

    private static BigDecimal round(BigDecimal value, long scale, RoundingMode mode) {
        long digits = Math.max(0L, (long) value.precision() - value.scale());
        return Numbers.numeric(value.setScale(Math.clamp(scale, (int) -digits - 1, 16_383), mode));
    }

    private static long bucket(BigDecimal value, BigDecimal from, BigDecimal to, long count) {
        int direction = to.compareTo(from);
        if (count <= 0 || direction == 0) {
            throw SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET.error(
                    "width_bucket needs different bounds and a count greater than zero");
        }
        if (value.compareTo(from) == -direction) {
            return 0;
        }
        if (value.compareTo(to) != -direction) {
            return Numbers.checkRange(count + 1, Kind.INT4);
        }
        return quotient(value.subtract(from).multiply(BigDecimal.valueOf(count)), to.subtract(from))
                        .longValue()
                + 1;
    }
}
