package io.millrace.sql.function;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Keeps all rows as a sorted bag, for DISTINCT, for ORDER BY, and for aggregates that cannot otherwise retract a row. */
final class SortedAccumulator implements Accumulator {

    private final AggregateCall call;
    private final Supplier<Accumulator> factory;
    private final NavigableMap<Object[], Long> weights;
    private long size;

    /** @param factory creates the accumulator that receives the rows in order */
    SortedAccumulator(AggregateCall call, Comparator<Object[]> order, Supplier<Accumulator> factory) {
        this.call = call;
        this.factory = factory;
        this.weights = new TreeMap<>(order);
    }

    /** Orders by the sort keys, then by the arguments, and last by what tells equal values apart. */
    static Comparator<Object[]> order(AggregateCall call) {
        Comparator<Object[]> byKeys = Evaluators.valueComparator(
                Aggregates.isExtreme(call) ? List.of() : call.order(),
                call.arguments().size());
        return byKeys.thenComparing(SortedAccumulator::compareValues)
                .thenComparing((left, right) ->
                        Arrays.equals(left, right) ? 0 : Arrays.toString(left).compareTo(Arrays.toString(right)));
    }

    private static int compareValues(Object[] left, Object[] right) {
        return Arrays.compare(left, right, Values::compare);
    }

    @Override
    public void add(Object[] arguments, long weight) {
        int before = weights.size();
        if (weights.merge(arguments, weight, Long::sum) == 0) {
            weights.remove(arguments);
        }
        size += weights.size() == before ? 0 : (weights.size() - before) * (64 + Values.size(arguments));
    }

    @Override
    public Object result() {
        if (Aggregates.isExtreme(call)) {
            return weights.isEmpty() ? null : (call.name().equals("max") ? weights.lastKey() : weights.firstKey())[0];
        }
        Accumulator accumulator = factory.get();
        Object[] previous = null;
        for (Map.Entry<Object[], Long> entry : weights.entrySet()) {
            if (entry.getValue() > 0
                    && (!call.distinct() || previous == null || compareValues(previous, entry.getKey()) != 0)) {
                accumulator.add(entry.getKey(), call.distinct() ? 1 : entry.getValue());
                previous = entry.getKey();
            }
        }
        return accumulator.result();
    }

    @Override
    public List<Object> state() {
        List<Object> state = new ArrayList<>();
        weights.forEach((row, weight) -> Collections.addAll(state, Arrays.asList(row), weight));
        return state;
    }

    @Override
    public void merge(List<?> state) {
        for (int i = 0; i < state.size(); i += 2) {
            add(((List<?>) state.get(i)).toArray(), (Long) state.get(i + 1));
        }
    }

    @Override
    public long size() {
        return size;
    }
}
