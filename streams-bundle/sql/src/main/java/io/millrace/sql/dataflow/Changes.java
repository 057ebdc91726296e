package io.millrace.sql.dataflow;

import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the planner knows about the output of a step.
 *
 * @param hashed   the columns whose hash selects the task that has a row; null if that is unknown
 * @param key      columns that are unique at rest; null if there are none
 * @param keyHolds whether the key is also unique at every moment, and all rows of one key come from one task
 * @param times    the columns that follow the watermark. Only append-only changes can have late rows in them.
 */
record Changes(
        int step,
        int stage,
        List<SqlType> types,
        boolean appendOnly,
        List<Integer> hashed,
        List<Integer> key,
        boolean keyHolds,
        Map<Integer, Time> times) {

    /**
     * @param lag     see {@link TimeBound}
     * @param window  whether the column is the start or end of a window
     * @param sources the steps that read the time
     */
    record Time(long lag, boolean window, Set<Integer> sources) {

        Time withLag(long newLag) {
            return new Time(newLag, window, sources);
        }
    }

    /** A plan that stands for this output in a stored node. */
    Plan placeholder() {
        return new Plan.Constant(List.of(), types);
    }

    /** Returns these properties for a step that passes on some columns. */
    Changes select(int newStep, List<SqlType> newTypes, List<Expr> expressions) {
        List<Integer> columns = columns(expressions);
        Map<Integer, Time> kept = new TreeMap<>();
        for (int i = 0; i < columns.size(); i++) {
            if (times.containsKey(columns.get(i))) {
                kept.put(i, times.get(columns.get(i)));
            }
        }
        return new Changes(
                newStep,
                stage,
                newTypes,
                appendOnly,
                positions(hashed, columns),
                positions(key, columns),
                keyHolds,
                kept);
    }

    /** Returns the column index of each expression, or -1 for one that is not a column. */
    static List<Integer> columns(List<Expr> expressions) {
        return Exprs.map(expressions, expr -> expr instanceof Expr.Column column ? column.index() : -1);
    }

    /** Returns where the wanted columns are among the others; null unless all are. */
    static List<Integer> positions(List<Integer> wanted, List<Integer> columns) {
        return wanted == null || wanted.contains(-1) || !columns.containsAll(wanted)
                ? null
                : Exprs.map(wanted, columns::indexOf);
    }

    /** Whether at most one row has given values of the expressions. */
    boolean isUniqueOn(List<Expr> expressions) {
        return key != null && columns(expressions).containsAll(key);
    }
}
