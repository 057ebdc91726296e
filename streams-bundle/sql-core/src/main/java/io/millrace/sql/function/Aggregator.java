package io.millrace.sql.function;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.SortKey;
import java.util.Comparator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A compiled aggregate call, for one thread. */
public final class Aggregator {

    /** Null without a FILTER clause. */
    private final Evaluator filter;

    private final UnaryOperator<Object[]> arguments;
    private final int notNull;
    private final boolean compact;
    private final Supplier<Accumulator> factory;

    /** @param retracting whether weights may be negative, and results must not depend on the order of rows */
    public Aggregator(AggregateCall call, boolean retracting, ExpressionCompiler compiler) {
        filter = call.filter().equals(Expr.TRUE) ? null : compiler.compile(call.filter());
        arguments = compiler.projection(Exprs.concat(call.arguments(), Exprs.map(call.order(), SortKey::expr)));
        notNull = Aggregates.argumentThatSkipsNulls(call);
        boolean extreme = Aggregates.isExtreme(call);
        boolean keepsRows = extreme
                ? retracting
                : call.distinct() || !call.order().isEmpty() || (retracting && Aggregates.collects(call));
        Supplier<Accumulator> plain = Aggregates.factory(call, retracting && !keepsRows);
        Comparator<Object[]> order = keepsRows ? SortedAccumulator.order(call) : null;
        factory = keepsRows ? () -> new SortedAccumulator(call, order, plain) : plain;
        compact = !keepsRows && !Aggregates.collects(call);
    }

    /** Compiles a call that reads only its row. */
    public static Aggregator of(AggregateCall call, boolean retracting) {
        return new Aggregator(call, retracting, new ExpressionCompiler(Evaluators::compile));
    }

    /** Returns the values of the arguments and then those of the sort keys; null if the row does not count. */
    public Object[] arguments(Object[] row) {
        if (filter != null && !filter.test(row)) {
            return null;
        }
        Object[] values = arguments.apply(row);
        return notNull >= 0 && values[notNull] == null ? null : values;
    }

    public Accumulator create() {
        return factory.get();
    }

    /** Whether the size of the state is independent of the number of rows. */
    public boolean isCompact() {
        return compact;
    }
}
