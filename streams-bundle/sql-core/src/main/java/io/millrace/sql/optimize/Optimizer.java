package io.millrace.sql.optimize;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Runs the rewrites in order. */
public final class Optimizer {

    private Optimizer() {}

    /** Subqueries stay in their expressions, because the executor can index them. */
    public static Plan oneTime(Plan plan) {
        Map<Integer, Integer> references = new HashMap<>();
        Plans.visit(plan, node -> {
            if (node instanceof Plan.Shared shared) {
                references.merge(shared.id(), 1, Integer::sum);
            }
        });
        return withSubqueries(Simplifier.simplify(inline(
                plan, shared -> references.get(shared.id()) == 1 && !Plans.contains(shared, Exprs::isVolatile))));
    }

    private static Plan withSubqueries(Plan plan) {
        return optimizeSubqueries(ColumnPruner.prune(new FilterPushdown(true).push(plan)));
    }

    private static Plan optimizeSubqueries(Plan plan) {
        return Plans.mapSubqueries(Plans.mapInputs(plan, Optimizer::optimizeSubqueries), Optimizer::withSubqueries);
    }

    /**
     * Returns a plan without subqueries, sorts, limits and shared nodes.
     *
     * @throws SqlException if the query has no such plan
     */
    public static Plan streaming(Plan plan) {
        Plan joined = SubqueryRemover.remove(Simplifier.simplify(inline(plan, _ -> true)));
        return ColumnPruner.prune(new FilterPushdown(false).push(withoutOrder(joined)));
    }

    private static Plan inline(Plan plan, Predicate<Plan.Shared> wanted) {
        if (plan instanceof Plan.Shared shared && wanted.test(shared)) {
            return inline(shared.input(), wanted);
        }
        return Plans.mapSubqueries(
                Plans.mapInputs(plan, input -> inline(input, wanted)), subquery -> inline(subquery, wanted));
    }

    /** A view is a bag, so an order matters only where it selects rows. */
    private static Plan withoutOrder(Plan plan) {
        if (plan instanceof Plan.Sort sort) {
            return withoutOrder(sort.input());
        }
        if (!(plan instanceof Plan.Limit limit)) {
            return Plans.mapInputs(plan, Optimizer::withoutOrder);
        }
        long offset = constant(limit.offset(), 0);
        long count = constant(limit.count(), -1);
        if (count < 0 && offset == 0) {
            return withoutOrder(limit.input());
        }
        if (count < 0 || !(limit.input() instanceof Plan.Sort sort)) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "in a materialized view, LIMIT needs an ORDER BY, and OFFSET needs a LIMIT");
        }
        return new Plan.TopN(
                withoutOrder(sort.input()), List.of(), sort.order(), offset, count, Plan.Ranking.ROW_NUMBER, false);
    }

    static long constant(Expr expr, long ifNull) {
        if (!(expr instanceof Literal literal)
                || (literal.value() instanceof Long count && (count < 0 || count > Integer.MAX_VALUE))) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "in a materialized view, LIMIT and OFFSET must be constant integers that are not negative");
        }
        return literal.value() == null ? ifNull : (Long) literal.value();
    }
}
