package io.millrace.sql.function;

import io.millrace.sql.type.SqlException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Correlation, covariance and linear regression of pairs (y, x), from exact sums, so that rows can be retracted. */
final class RegressionAccumulator implements Accumulator {

    static final List<String> NAMES = List.of(
            "corr",
            "covar_pop",
            "covar_samp",
            "regr_avgx",
            "regr_avgy",
            "regr_count",
            "regr_intercept",
            "regr_r2",
            "regr_slope",
            "regr_sxx",
            "regr_sxy",
            "regr_syy");

    private static final MathContext PRECISION = MathContext.DECIMAL128;

    private final String name;
    private long count;
    private long notFinite;

    /** Those of x, y, x², xy and y². */
    private final BigDecimal[] sums = new BigDecimal[5];

    RegressionAccumulator(String name) {
        this.name = name;
        Arrays.fill(sums, BigDecimal.ZERO);
    }

    @Override
    public void add(Object[] arguments, long weight) {
        if (!(arguments[0] instanceof Double first && arguments[1] instanceof Double second)) {
            return;
        }
        count += weight;
        if (!Double.isFinite(first) || !Double.isFinite(second)) {
            notFinite += weight;
            return;
        }
        BigDecimal y = new BigDecimal(first);
        BigDecimal x = new BigDecimal(second);
        List<BigDecimal> terms = List.of(x, y, x.multiply(x), x.multiply(y), y.multiply(y));
        Arrays.setAll(sums, i -> sums[i].add(terms.get(i).multiply(BigDecimal.valueOf(weight))));
    }

    @Override
    public Object result() {
        if (name.equals("regr_count")) {
            return count;
        }
        if (notFinite > 0) {
            throw SqlException.unsupported("NaN or infinity in " + name);
        }
        BigDecimal n = BigDecimal.valueOf(count);
        // Each is n times a sum of products of the distances from the means.
        BigDecimal xx = sums[2].multiply(n).subtract(sums[0].multiply(sums[0]));
        BigDecimal xy = sums[3].multiply(n).subtract(sums[0].multiply(sums[1]));
        BigDecimal yy = sums[4].multiply(n).subtract(sums[1].multiply(sums[1]));
        return switch (name) {
            case "regr_avgx" -> quotient(sums[0], n);
            case "regr_avgy" -> quotient(sums[1], n);
            case "regr_sxx" -> quotient(xx, n);
            case "regr_sxy" -> quotient(xy, n);
            case "regr_syy" -> quotient(yy, n);
            case "covar_pop" -> quotient(xy, n.multiply(n));
            case "covar_samp" -> quotient(xy, n.multiply(n.subtract(BigDecimal.ONE)));
            case "regr_slope" -> quotient(xy, xx);
            case "regr_intercept" -> quotient(sums[1].multiply(xx).subtract(sums[0].multiply(xy)), n.multiply(xx));
            case "regr_r2" -> yy.signum() == 0 ? quotient(xx, xx) : quotient(xy.multiply(xy), xx.multiply(yy));
            default -> quotient(xy, xx.multiply(yy).abs().sqrt(PRECISION));
        };
    }

    private static Object quotient(BigDecimal dividend, BigDecimal divisor) {
        return divisor.signum() == 0
                ? null
                : (Object)
                        FloatFunctions.check(dividend.divide(divisor, PRECISION).doubleValue(), false, true);
    }

    @Override
    public List<Object> state() {
        List<Object> state = new ArrayList<>(List.of(count, notFinite));
        state.addAll(List.of(sums));
        return state;
    }

    @Override
    public void merge(List<?> state) {
        count += (Long) state.get(0);
        notFinite += (Long) state.get(1);
        Arrays.setAll(sums, i -> sums[i].add((BigDecimal) state.get(2 + i)));
    }
}
