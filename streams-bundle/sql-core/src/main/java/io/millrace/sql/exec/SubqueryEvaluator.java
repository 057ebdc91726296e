package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Evaluates a subquery for each outer row, or only once if it is not correlated. */
final class SubqueryEvaluator implements Evaluator {

    private final Expr.Subquery subquery;
    private final QueryRun run;
    private final PlanCompiler level;
    private final Operator plan;
    private final UnaryOperator<Object[]> arguments;
    private final UnaryOperator<Object[]> operands;
    private final Supplier<Object> constant = PlanCompiler.memoize(this::value);
    private final Supplier<Candidates> candidates = PlanCompiler.memoize(this::candidates);

    /** The rows of an ANY that is not correlated, and for IN the keys of those without NULLs. */
    private record Candidates(List<Object[]> rows, Set<List<Object>> keys, List<Object[]> withNulls) {}

    SubqueryEvaluator(PlanCompiler enclosing, Expr.Subquery subquery) {
        this.subquery = subquery;
        this.run = enclosing.run;
        this.level = new PlanCompiler(run, !subquery.arguments().isEmpty());
        this.plan = level.compile(
                subquery.form() == Expr.Subquery.Form.EXISTS && subquery.plan() instanceof Plan.Project project
                        ? project.input()
                        : subquery.plan());
        this.arguments = enclosing.expressions.projection(subquery.arguments());
        this.operands = enclosing.expressions.projection(subquery.operands());
    }

    @Override
    public Object evaluate(Object[] row) {
        run.cancellation.check();
        boolean correlated = !subquery.arguments().isEmpty();
        level.outer = arguments.apply(row);
        if (subquery.form() != Expr.Subquery.Form.ANY) {
            return correlated ? value() : constant.get();
        }
        Object[] values = operands.apply(row);
        try (Cursor rows = correlated ? plan.open() : Cursor.of(relevant(values))) {
            return any(values, rows);
        }
    }

    private Object value() {
        if (subquery.form() == Expr.Subquery.Form.ARRAY) {
            try (MemoryPool.Account memory = run.memory.child()) {
                return Exprs.map(run.collect(plan, memory), row -> row[0]);
            }
        }
        try (Cursor rows = plan.open()) {
            Object[] first = rows.next();
            if (subquery.form() == Expr.Subquery.Form.EXISTS) {
                return first != null;
            }
            if (first != null && rows.next() != null) {
                throw SqlState.CARDINALITY_VIOLATION.error(
                        "more than one row returned by a subquery used as an expression");
            }
            return first == null ? null : first[0];
        }
    }

    private Candidates candidates() {
        Candidates all = new Candidates(run.collect(plan, run.memory), new HashSet<>(), new ArrayList<>());
        for (Object[] row : all.rows) {
            List<Object> key = Operator.joinKey(row);
            if (key == null) {
                all.withNulls.add(row);
            } else {
                run.memory.reserve(96);
                all.keys.add(key);
            }
        }
        return all;
    }

    /** Returns the rows that decide the result for these operands. */
    private List<Object[]> relevant(Object[] values) {
        Candidates all = candidates.get();
        List<Object> key = Operator.joinKey(values);
        if (values.length == 1 && key == null) {
            return all.rows.subList(0, Math.min(1, all.rows.size()));
        }
        if (key == null || !subquery.comparison().equals("=")) {
            return all.rows;
        }
        if (all.keys.contains(key)) {
            return Collections.singletonList(values);
        }
        return values.length == 1 ? all.withNulls.subList(0, Math.min(1, all.withNulls.size())) : all.withNulls;
    }

    private Object any(Object[] values, Cursor rows) {
        IntPredicate comparison = Evaluators.comparison(subquery.comparison());
        boolean unknown = false;
        for (Object[] row = rows.next(); row != null; row = rows.next()) {
            boolean possible = true;
            boolean hasNull = false;
            for (int i = 0; i < values.length; i++) {
                boolean isNull = values[i] == null || row[i] == null;
                hasNull |= isNull;
                possible &= isNull || comparison.test(Values.compare(values[i], row[i]));
            }
            if (possible && !hasNull) {
                return true;
            }
            unknown |= possible;
        }
        return unknown ? null : (Object) false;
    }
}
