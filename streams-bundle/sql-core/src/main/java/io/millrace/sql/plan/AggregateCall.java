package io.millrace.sql.plan;

import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A call of an aggregate function.
 *
 * @param function a signature such as {@code sum(int4)}; {@code count()} counts rows
 * @param filter   {@link Expr#TRUE} if there is no FILTER clause
 */
public record AggregateCall(
        String function, List<Expr> arguments, boolean distinct, Expr filter, List<SortKey> order, SqlType type) {

    public static final AggregateCall COUNT_ROWS =
            new AggregateCall("count()", List.of(), false, Expr.TRUE, List.of(), SqlType.INT8);

    /** The function's name without its parameter types. */
    public String name() {
        return Exprs.functionName(function);
    }

    public AggregateCall map(UnaryOperator<Expr> mapper) {
        return new AggregateCall(
                function,
                Exprs.map(arguments, mapper),
                distinct,
                mapper.apply(filter),
                SortKey.map(order, mapper),
                type);
    }
}
