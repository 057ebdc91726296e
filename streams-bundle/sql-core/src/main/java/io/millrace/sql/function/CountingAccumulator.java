package io.millrace.sql.function;

import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.util.List;

/** Counts, Boolean aggregates, and the sums and averages of small integers and of intervals. */
final class CountingAccumulator implements Accumulator {

    private final String name;
    private final Kind kind;
    private final boolean sums;
    private long count;
    /** The sum of the integers, the number of true values, or the microseconds of the intervals. */
    private long sum;

    private long days;
    private long months;

    CountingAccumulator(String name, Kind kind) {
        this.name = name;
        this.kind = kind;
        this.sums = !name.equals("count");
    }

    @Override
    public void add(Object[] arguments, long weight) {
        count += weight;
        if (!sums) {
            return;
        }
        if (arguments[0] instanceof Interval interval) {
            try {
                sum = Math.addExact(sum, Math.multiplyExact(interval.micros(), weight));
            } catch (ArithmeticException e) {
                throw Interval.outOfRange();
            }
            days += interval.days() * weight;
            months += interval.months() * weight;
        } else if (arguments[0] instanceof Long number) {
            sum += number * weight;
        } else if ((Boolean) arguments[0]) {
            sum += weight;
        }
    }

    @Override
    public Object result() {
        if (!sums) {
            return count;
        }
        if (count <= 0) {
            return null;
        }
        return switch (name) {
            case "bool_and" -> sum == count;
            case "bool_or" -> sum > 0;
            case "sum" -> kind == Kind.INTERVAL ? Interval.of(months, days, sum) : (Object) sum;
            default ->
                kind == Kind.INTERVAL
                        ? Interval.of(months, days, sum).scale(field -> field / (double) count)
                        : NumericMath.divide(BigDecimal.valueOf(sum), BigDecimal.valueOf(count));
        };
    }

    @Override
    public List<Object> state() {
        if (!sums) {
            return List.of(count);
        }
        return kind == Kind.INTERVAL ? List.of(count, sum, days, months) : List.of(count, sum);
    }

    @Override
    public void merge(List<?> state) {
        count += (Long) state.get(0);
        sum += state.size() > 1 ? (Long) state.get(1) : 0;
        days += state.size() > 2 ? (Long) state.get(2) : 0;
        months += state.size() > 2 ? (Long) state.get(3) : 0;
    }
}
