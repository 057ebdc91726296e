package io.millrace.sql.function;

import io.millrace.sql.type.SqlType.Kind;
import java.util.List;

/** Sums, averages and variances of floats that round after each row, as PostgreSQL's do (Youngs and Cramer). */
final class FloatAccumulator implements Accumulator {

    private final String name;
    private final boolean single;
    private double count;
    private double sum;
    /** The sum of the squared distances from the mean. */
    private double deviations;

    FloatAccumulator(String name, Kind result) {
        this.name = name;
        this.single = result == Kind.FLOAT4;
        this.sum = name.equals("sum") ? -0.0 : 0.0;
    }

    @Override
    public void add(Object[] arguments, long weight) {
        double value = ((Number) arguments[0]).doubleValue();
        for (long i = 0; i < weight; i++) {
            addToSum(value);
            count++;
            double distance = value * count - sum;
            deviations += count > 1 ? distance * distance / (count * (count - 1)) : 0;
        }
        if (!Double.isFinite(value)) {
            deviations = Double.NaN;
        }
    }

    private void addToSum(double value) {
        sum = FloatFunctions.check(
                single ? (float) (sum + value) : sum + value, Double.isInfinite(sum) || Double.isInfinite(value), true);
    }

    @Override
    public Object result() {
        double divisor = name.endsWith("_samp") ? count - 1 : count;
        if (divisor <= 0) {
            return null;
        }
        return switch (name) {
            case "sum" -> single ? (Object) (float) sum : (Object) sum;
            case "avg" -> sum / count;
            case "var_samp", "var_pop" -> FloatFunctions.check(deviations / divisor, false, true);
            default -> FloatFunctions.check(Math.sqrt(deviations / divisor), false, true);
        };
    }

    @Override
    public List<Object> state() {
        return List.of(count, sum, deviations);
    }

    @Override
    public void merge(List<?> state) {
        double otherCount = (Double) state.get(0);
        double otherSum = (Double) state.get(1);
        deviations += (Double) state.get(2);
        if (count > 0 && otherCount > 0) {
            double distance = sum / count - otherSum / otherCount;
            deviations += count * otherCount * distance * distance / (count + otherCount);
        }
        count += otherCount;
        addToSum(otherSum);
    }
}
