package io.millrace.sql.optimize;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A subquery split into a plan that is not correlated, if that is possible, and the filters and projections above it.
 *
 * @param conditions the correlated conditions, over the plan's row
 * @param outputs    over the plan's row
 */
record Unnested(Plan plan, List<Expr> conditions, List<Expr> outputs) {

    /** @param ignoreDuplicates whether it only matters which rows exist, and not how often */
    static Unnested of(Plan plan, boolean ignoreDuplicates) {
        if (!Plans.isCorrelated(plan)) {
            return opaque(plan);
        }
        return switch (plan) {
            case Plan.Sort sort -> of(sort.input(), ignoreDuplicates);
            case Plan.Filter filter -> of(filter.input(), ignoreDuplicates).where(filter.condition());
            case Plan.Project project -> of(project.input(), ignoreDuplicates).select(project.expressions());
            case Plan.Aggregate node
            when ignoreDuplicates && node.calls().isEmpty() && !node.keys().isEmpty() ->
                of(node.input(), true).select(node.keys());
            case Plan.Join join
            when join.kind() == Plan.JoinKind.INNER ->
                of(join.left(), ignoreDuplicates)
                        .times(of(join.right(), ignoreDuplicates))
                        .where(join.residual());
            default -> opaque(plan);
        };
    }

    private static Unnested opaque(Plan plan) {
        return new Unnested(plan, List.of(), Exprs.identity(plan.types()));
    }

    /** Rewrites an expression over the outputs to one over the plan's row. */
    Expr inline(Expr expr) {
        Expr inlined = Exprs.substitute(expr, outputs);
        int[] size = {0};
        Exprs.visit(inlined, _ -> {
            if (++size[0] > 10_000) {
                throw SqlState.STATEMENT_TOO_COMPLEX.error("a subquery is too complex for a materialized view");
            }
        });
        return inlined;
    }

    private Unnested select(List<Expr> expressions) {
        return new Unnested(plan, conditions, Exprs.map(expressions, this::inline));
    }

    private Unnested where(Expr condition) {
        List<Expr> local = Exprs.conjuncts(inline(condition));
        // Above a plan that is itself correlated, all conditions stay open.
        List<Expr> open = FilterPushdown.take(local, Plans.isCorrelated(plan) ? _ -> true : Exprs::hasOuter);
        return new Unnested(Plans.filter(plan, local), Exprs.concat(conditions, open), outputs);
    }

    private Unnested times(Unnested right) {
        UnaryOperator<Expr> shift = expr -> Exprs.shift(expr, plan.width());
        return new Unnested(
                new Plan.Join(Plan.JoinKind.INNER, plan, right.plan, Expr.TRUE),
                Exprs.concat(conditions, Exprs.map(right.conditions, shift)),
                Exprs.concat(outputs, Exprs.map(right.outputs, shift)));
    }
}
