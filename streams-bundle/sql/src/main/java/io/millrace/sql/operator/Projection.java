package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Computes a row from another. Most projections and keys only pick columns, which needs no evaluators. */
final class Projection {

    /** Null if all expressions are columns. */
    private final UnaryOperator<Object[]> evaluators;

    private final int[] columns;
    private final boolean keepsOrder;

    Projection(List<Expr> expressions) {
        columns = expressions.stream()
                .mapToInt(expr -> expr instanceof Expr.Column column ? column.index() : -1)
                .toArray();
        evaluators = IntStream.of(columns).anyMatch(index -> index < 0) ? Evaluators.projection(expressions) : null;
        keepsOrder = IntStream.range(0, columns.length).allMatch(i -> columns[i] == i);
    }

    /** The result may be the row itself. */
    Object[] apply(Object[] row) {
        if (evaluators != null) {
            return evaluators.apply(row);
        }
        if (keepsOrder && row.length == columns.length) {
            return row;
        }
        Object[] result = new Object[columns.length];
        for (int i = 0; i < result.length; i++) {
            result[i] = row[columns[i]];
        }
        return result;
    }
}
