package io.millrace.sql.operator;

import io.millrace.sql.function.Accumulator;
import io.millrace.sql.function.Aggregator;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** How one aggregate call keeps the state of a group. Rows that it must remember are items of their own, so none grows large. */
final class AggregateState {

    private enum Strategy {
        /** An accumulator of constant size. */
        COMPACT,
        /** The count of each value, and an accumulator of the distinct ones. */
        DISTINCT,
        /** All values in order. The first is the minimum or maximum. */
        EXTREME,
        /** All values, from which the result is computed again. */
        ALL
    }

    private final Strategy strategy;
    private final Aggregator aggregator;
    private final boolean descending;
    private final boolean spellingVaries;
    private final boolean retracting;
    private final Bags bags;

    AggregateState(AggregateCall call, boolean retracting, State state) {
        this.retracting = retracting;
        this.bags = new Bags(state);
        this.descending = call.name().equals("max");
        this.spellingVaries = Spelling.varies(call.arguments());
        Aggregator whole = Aggregator.of(call, retracting);
        Aggregator plain = Aggregator.of(
                new AggregateCall(call.function(), call.arguments(), false, call.filter(), call.order(), call.type()),
                true);
        if (whole.isCompact()) {
            strategy = Strategy.COMPACT;
        } else if ((descending || call.name().equals("min") || call.name().equals("any_value"))
                && SortBytes.supports(call.type())) {
            strategy = Strategy.EXTREME;
        } else {
            strategy = plain.isCompact() ? Strategy.DISTINCT : Strategy.ALL;
        }
        aggregator = strategy == Strategy.DISTINCT ? plain : whole;
    }

    /** Returns null if the row does not count. */
    Object[] arguments(Object[] row) {
        return aggregator.arguments(row);
    }

    boolean keepsRows() {
        return strategy != Strategy.COMPACT;
    }

    /** Whether {@link #result} reads the remembered rows. */
    boolean readsRows() {
        return strategy == Strategy.EXTREME || strategy == Strategy.ALL;
    }

    /** Encodes arguments for {@link #add}. */
    Bags.Copies copies(Object[] arguments, long weight) {
        if (strategy == Strategy.EXTREME) {
            return Bags.Copies.of(
                    new SortBytes().add(arguments[0], descending, false).toBytes(), arguments, weight);
        }
        return strategy == Strategy.DISTINCT && spellingVaries
                ? Bags.Copies.of(RowCodec.key(arguments), arguments, weight)
                : Bags.Copies.of(arguments, weight);
    }

    /** Returns null if the strategy needs no accumulator. */
    Accumulator accumulator(List<?> stored) {
        if (readsRows()) {
            return null;
        }
        Accumulator accumulator = aggregator.create();
        if (stored != null) {
            accumulator.merge(stored);
        }
        return accumulator;
    }

    /** Applies the net change of one value. Only for a call that {@link #keepsRows}. */
    void add(byte[] group, Accumulator accumulator, Bags.Copies change) {
        if (strategy != Strategy.DISTINCT) {
            bags.add(group, change);
        } else if (spellingVaries) {
            representative(group, change).ifPresent(before -> accumulator.add(before, -1));
            bags.add(group, change);
            representative(group, change).ifPresent(after -> accumulator.add(after, 1));
        } else {
            long before = bags.count(group, change);
            long after = before + change.count();
            if (retracting || before == 0) {
                bags.put(group, change.with(retracting ? after : 1, 0));
            }
            if (before == 0 || after == 0) {
                accumulator.add(change.row(), before == 0 ? 1 : -1);
            }
        }
    }

    private Optional<Object[]> representative(byte[] group, Bags.Copies value) {
        return Optional.ofNullable(bags.first(group, Arrays.copyOf(value.item(), value.prefixLength())))
                .filter(value::hasPrefixOf)
                .map(Bags.Copies::row);
    }

    /** @param group null unless the call {@link #readsRows} */
    Object result(byte[] group, Accumulator accumulator) {
        return switch (strategy) {
            case COMPACT, DISTINCT -> accumulator.result();
            case EXTREME -> {
                Bags.Copies first = bags.first(group);
                yield first == null ? null : first.row()[0];
            }
            case ALL -> {
                Accumulator fresh = aggregator.create();
                bags.scan(group).forEach(copies -> fresh.add(copies.row(), copies.count()));
                yield fresh.result();
            }
        };
    }
}
