package io.millrace.sql.optimize;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A subquery split into a plan that is not correlated, and the filter and projection above it, which may be.
 *
 * @param conditions over the plan's row
 * @param outputs    over the plan's row
 * @param padded     whether the subquery returns exactly one row: if the conditions select none, that for a row of NULLs
 */
record Unnested(Plan plan, List<Expr> conditions, List<Expr> outputs, boolean padded) {

    private static final int MAX_EXPRESSION_SIZE = 10_000;

    static Unnested of(Plan plan) {
        return new Unnested(plan, List.of(), Exprs.identity(plan.types()), false);
    }

    /** Rewrites an expression over the outputs to one over the plan's row. */
    Expr inline(Expr expr) {
        Expr inlined = Exprs.substitute(expr, outputs);
        int[] size = {0};
        Exprs.visit(inlined, _ -> {
            if (++size[0] > MAX_EXPRESSION_SIZE) {
                throw SqlState.STATEMENT_TOO_COMPLEX.error("a subquery is too complex for a materialized view");
            }
        });
        return inlined;
    }

    Unnested select(List<Expr> expressions) {
        return new Unnested(plan, conditions, Exprs.map(expressions, this::inline), padded);
    }

    Unnested where(Expr condition) {
        List<Expr> local = Exprs.conjuncts(inline(condition));
        List<Expr> open = FilterPushdown.take(local, Exprs::hasOuter);
        return new Unnested(Plans.filter(plan, local), Exprs.concat(conditions, open), outputs, false);
    }

    Unnested times(Unnested right) {
        UnaryOperator<Expr> shift = expr -> Exprs.shift(expr, plan.width());
        return new Unnested(
                new Plan.Join(Plan.JoinKind.INNER, plan, right.plan, Expr.TRUE),
                Exprs.concat(conditions, Exprs.map(right.conditions, shift)),
                Exprs.concat(outputs, Exprs.map(right.outputs, shift)),
                false);
    }

    /**
     * Joins the subquery to each left row. The outputs of the result are those of the subquery.
     *
     * @param arguments over the left row
     */
    Unnested joinedTo(Plan.JoinKind kind, Plan left, List<Expr> arguments) {
        boolean pads = kind == Plan.JoinKind.LEFT && !padded;
        boolean needsMarker = pads && !outputs.stream().allMatch(Expr.Column.class::isInstance);
        Plan right = needsMarker
                ? new Plan.Project(plan, Exprs.concat(Exprs.identity(plan.types()), List.of(Expr.TRUE)))
                : plan;
        UnaryOperator<Expr> overBoth = expr -> bind(Exprs.shift(expr, left.width()), arguments);
        List<Expr> values = Exprs.map(outputs, overBoth);
        Expr on = Exprs.and(Exprs.map(conditions, overBoth));
        if (plan.equals(Plan.SINGLE_ROW) && conditions.isEmpty() && kind.returnsRight()) {
            return new Unnested(left, List.of(), values, false);
        }
        Plan joined = new Plan.Join(kind, left, right, on);
        if (needsMarker) {
            Expr matched = Exprs.identity(joined.types()).getLast();
            values.replaceAll(value -> onlyIf(matched, value));
        }
        return new Unnested(joined, List.of(), values, false);
    }

    static Expr onlyIf(Expr condition, Expr value) {
        return condition.equals(Expr.TRUE)
                ? value
                : new Expr.Call(Expr.CASE, value.type(), condition, value, Exprs.nullOf(value.type()));
    }

    /** Replaces the references to the outer row. */
    static Expr bind(Expr expr, List<Expr> arguments) {
        return Exprs.replace(expr, node -> node instanceof Expr.Outer outer ? arguments.get(outer.index()) : null);
    }
}
