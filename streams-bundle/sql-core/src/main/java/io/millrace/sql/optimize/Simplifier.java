package io.millrace.sql.optimize;

import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.List;

/** Evaluates constant expressions and simplifies conditions. */
final class Simplifier {

    private static final int MAX_CONSTANT_SIZE = 1 << 16;

    private Simplifier() {}

    static Plan simplify(Plan plan) {
        // The calls of an Expand return sets, so only their arguments are values.
        return Plans.map(
                plan,
                Simplifier::simplify,
                plan instanceof Plan.Expand
                        ? call -> Exprs.mapChildren(call, Simplifier::simplify)
                        : Simplifier::simplify);
    }

    private static Expr simplify(Expr expr) {
        Expr simplified = Exprs.mapChildren(expr, Simplifier::simplify);
        return switch (simplified) {
            case Expr.Subquery subquery -> subquery.withPlan(simplify(subquery.plan()));
            case Call call
            when call.arguments().stream().allMatch(Literal.class::isInstance) && !Exprs.isVolatile(call) ->
                evaluate(call);
            case Call call when call.function().equals(Expr.AND) -> Exprs.and(Exprs.conjuncts(call));
            case Call call
            when call.function().equals(Expr.OR) ->
                or(call.arguments().stream()
                        .filter(term -> !term.equals(Expr.FALSE))
                        .toList());
            case Call call
            when call.function().equals(Expr.NOT) && Exprs.isCall(call.argument(0), Expr.NOT) ->
                ((Call) call.argument(0)).argument(0);

            default -> simplified;
        };
    }

    /** Moves what all alternatives require in front of them, where it can become a join key. */
    private static Expr or(List<Expr> terms) {
        if (terms.size() < 2) {
            return Exprs.or(terms);
        }
        List<List<Expr>> alternatives = Exprs.map(terms, Exprs::conjuncts);
        List<Expr> common = alternatives.getFirst().stream()
                .filter(term -> alternatives.stream().allMatch(other -> other.contains(term))
                        && !Exprs.columns(term).isEmpty()
                        && !Exprs.isVolatile(term))
                .toList();
        List<Expr> rest = Exprs.map(
                alternatives,
                alternative -> Exprs.and(alternative.stream()
                        .filter(term -> !common.contains(term))
                        .toList()));
        return Exprs.and(Exprs.concat(common, List.of(Exprs.or(rest))));
    }

    private static Expr evaluate(Call call) {
        try {
            Object value = Evaluators.compile(call).evaluate(new Object[0]);
            return Values.size(value) > MAX_CONSTANT_SIZE ? call : new Literal(value, call.type());
        } catch (SqlException e) {
            if (e.state() == SqlState.QUERY_CANCELED) {
                throw e;
            }
            // The error is raised only if a row reaches the expression.
            return call;
        }
    }
}
