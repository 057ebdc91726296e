package io.millrace.sql.bind;

import io.millrace.sql.ast.Query;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.WindowCall;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The aggregate, window and set-returning calls of one SELECT. Until the nodes that compute them exist, each call is
 * represented by a column whose index lies far beyond the real ones.
 */
final class Slots {

    static final int AGGREGATES = 1 << 24;
    static final int WINDOWS = 2 << 24;
    static final int SETS = 3 << 24;

    final List<AggregateCall> aggregates = new ArrayList<>();
    final List<WindowCall> windows = new ArrayList<>();
    final List<Expr> sets = new ArrayList<>();
    final Map<String, Query.Window> namedWindows;

    Slots(Map<String, Query.Window> namedWindows) {
        this.namedWindows = namedWindows;
    }

    Expr add(AggregateCall call) {
        return add(aggregates, call, AGGREGATES, call.type());
    }

    Expr add(WindowCall call) {
        return add(windows, call, WINDOWS, call.call().type());
    }

    Expr addSet(Expr call) {
        return add(sets, call, SETS, call.type());
    }

    private static <T> Expr add(List<T> calls, T call, int base, SqlType type) {
        if (calls.size() == Binding.MAX_COLUMNS) {
            throw SqlState.TOO_MANY_COLUMNS.error(
                    "a query has more than " + Binding.MAX_COLUMNS + " aggregate, window or set-returning calls");
        }
        if (!calls.contains(call)) {
            calls.add(call);
        }
        return new Expr.Column(base + calls.indexOf(call), type);
    }

    /** Whether the expression has a call of the given kind or of a later one. */
    static boolean uses(Expr expr, int base) {
        return Exprs.contains(expr, node -> node instanceof Expr.Column column && column.index() >= base);
    }

    /** Replaces the calls of one kind by the real columns that start at an index. */
    static Expr place(Expr expr, int base, int first) {
        return Exprs.renumber(expr, index -> index >= base && index < base + AGGREGATES ? index - base + first : index);
    }
}
