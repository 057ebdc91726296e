package io.millrace.sql.function;

import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Sums, averages and variances from exact sums, so that rows can be retracted in any order. */
final class DecimalAccumulator implements Accumulator {

    /** Keys of {@link #rows} that are no scale. */
    private static final long NAN = -1;

    private static final long INFINITY = -2;
    private static final long MINUS_INFINITY = -3;

    private final String name;
    private final Kind result;
    private final boolean needsSquares;
    /** The number of rows by their scale, because a sum shows as many digits as the longest row that is still in it. */
    private final NavigableMap<Long, Long> rows = new TreeMap<>();

    private long count;
    private BigDecimal sum = BigDecimal.ZERO;
    private BigDecimal squares = BigDecimal.ZERO;

    DecimalAccumulator(String name, Kind result) {
        this.name = name;
        this.result = result;
        this.needsSquares = !name.equals("sum") && !name.equals("avg");
    }

    @Override
    public void add(Object[] arguments, long weight) {
        count += weight;
        switch (arguments[0]) {
            case Long number -> addExact(BigDecimal.valueOf(number), weight);
            case BigDecimal number -> {
                if (number.scale() > 0) {
                    addRows(number.scale(), weight);
                }
                addExact(number, weight);
            }
            case Number number
            when Double.isFinite(number.doubleValue()) -> addExact(new BigDecimal(number.doubleValue()), weight);
            case Number number when Double.isNaN(number.doubleValue()) -> addRows(NAN, weight);
            default -> addRows(((Number) arguments[0]).doubleValue() > 0 ? INFINITY : MINUS_INFINITY, weight);
        }
    }

    private void addRows(long key, long weight) {
        if (rows.merge(key, weight, Long::sum) == 0) {
            rows.remove(key);
        }
    }

    private void addExact(BigDecimal value, long weight) {
        BigDecimal weighted = weight == 1 ? value : value.multiply(BigDecimal.valueOf(weight));
        sum = sum.add(weighted);
        if (needsSquares) {
            squares = squares.add(weighted.multiply(value));
        }
    }

    @Override
    public Object result() {
        if (count <= (name.endsWith("_samp") ? 1 : 0)) {
            return null;
        }
        if (result != Kind.NUMERIC) {
            return result == Kind.FLOAT4 ? (Object) (float) floatResult() : (Object) floatResult();
        }
        int scale = rows.isEmpty() ? 0 : rows.lastKey().intValue();
        BigDecimal total = sum.setScale(scale, RoundingMode.HALF_UP);
        if (!needsSquares) {
            return name.equals("sum") ? Numbers.numeric(total) : NumericMath.divide(total, BigDecimal.valueOf(count));
        }
        BigDecimal spread = spread().setScale(2 * scale, RoundingMode.HALF_UP);
        if (spread.signum() <= 0) {
            return BigDecimal.ZERO;
        }
        BigDecimal variance = NumericMath.divide(spread, pairs());
        return name.startsWith("var") ? variance : NumericMath.sqrt(variance, variance.scale());
    }

    private BigDecimal spread() {
        return squares.multiply(BigDecimal.valueOf(count)).subtract(sum.multiply(sum));
    }

    private BigDecimal pairs() {
        return BigDecimal.valueOf(count).multiply(BigDecimal.valueOf(name.endsWith("_samp") ? count - 1 : count));
    }

    private double floatResult() {
        if (!rows.isEmpty()) {
            if (needsSquares || rows.size() > 1 || rows.containsKey(NAN)) {
                return Double.NaN;
            }
            return rows.containsKey(INFINITY) ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        }
        if (!needsSquares) {
            return FloatFunctions.check(result == Kind.FLOAT4 ? sum.floatValue() : sum.doubleValue(), false, true)
                    / (name.equals("avg") ? (double) count : 1);
        }
        double variance = spread().divide(pairs(), MathContext.DECIMAL128).doubleValue();
        return name.startsWith("var") ? variance : Math.sqrt(variance);
    }

    @Override
    public List<Object> state() {
        List<Object> state = new ArrayList<>(List.of(count, sum, squares));
        rows.forEach((key, weight) -> Collections.addAll(state, key, weight));
        return state;
    }

    @Override
    public void merge(List<?> state) {
        count += (Long) state.get(0);
        sum = sum.add((BigDecimal) state.get(1));
        squares = squares.add((BigDecimal) state.get(2));
        for (int i = 3; i < state.size(); i += 2) {
            addRows((Long) state.get(i), (Long) state.get(i + 1));
        }
    }
}
