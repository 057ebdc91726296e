package io.millrace.sql.optimize;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Replaces the subqueries of one node by joins with its input, which a view can maintain. */
final class SubqueryRemover {

    /** A subquery may be joined three times, and so may each one inside it. */
    private static final int MAX_NODES = 2000;

    private Plan input;

    private SubqueryRemover(Plan input) {
        this.input = input;
    }

    static Plan remove(Plan original) {
        Plan plan = Plans.mapInputs(original, SubqueryRemover::remove);
        Optional<Expr> first =
                Plans.expressions(plan).stream().filter(Exprs::hasSubquery).findFirst();
        if (first.isEmpty()) {
            return plan;
        }
        return switch (plan) {
            case Plan.Filter filter -> new SubqueryRemover(filter.input()).filter(Exprs.conjuncts(filter.condition()));
            case Plan.Join join
            when join.kind() == Plan.JoinKind.INNER ->
                new SubqueryRemover(new Plan.Join(join.kind(), join.left(), join.right(), Expr.TRUE))
                        .filter(Exprs.conjuncts(join.residual()));
            case Plan.Project _, Plan.Aggregate _ -> {
                SubqueryRemover remover = new SubqueryRemover(plan.inputs().getFirst());
                yield Plans.mapInputs(Plans.mapExpressions(plan, remover::value), _ -> remover.input);
            }
            default -> throw unsupported(first.orElseThrow(), "a subquery in this place");
        };
    }

    private static SqlException unsupported(Expr where, String what) {
        int[] position = {0};
        Exprs.visit(
                where,
                node -> position[0] =
                        position[0] == 0 && node instanceof Expr.Subquery subquery ? subquery.position() : position[0]);
        return SqlState.FEATURE_NOT_SUPPORTED.error(
                what + " is not supported in a materialized view; write it as a join", position[0]);
    }

    private Plan filter(List<Expr> conditions) {
        List<Expr> columns = Exprs.identity(input.types());
        input = Plans.filter(input, FilterPushdown.take(conditions, condition -> !Exprs.hasSubquery(condition)));
        for (Expr condition : conditions) {
            boolean negated = Exprs.isCall(condition, Expr.NOT);
            if ((negated ? ((Call) condition).argument(0) : condition) instanceof Expr.Subquery subquery
                    && subquery.form() != Expr.Subquery.Form.SCALAR) {
                semiJoin((Expr.Subquery) Exprs.mapChildren(subquery, this::value), negated);
            } else {
                Expr test = value(condition);
                input = new Plan.Filter(input, test);
            }
        }
        return Plans.project(input, columns);
    }

    private static Unnested unnest(Expr.Subquery subquery, Plan plan, boolean ignoreDuplicates) {
        boolean needlessLimit = subquery.form() == Expr.Subquery.Form.EXISTS
                && plan instanceof Plan.Limit(Plan _, Literal offset, Literal(Long count, SqlType _))
                && offset.value() == null
                && count > 0;
        Unnested unnested = Unnested.of(needlessLimit ? plan.inputs().getFirst() : plan, ignoreDuplicates);
        if (Plans.isCorrelated(unnested.plan())
                || unnested.conditions().stream().anyMatch(Exprs::hasSubquery)) {
            throw unsupported(subquery, "this correlated subquery");
        }
        return unnested;
    }

    /** Rewrites an expression of a subquery to one over the row of its join with the input. */
    private Expr joined(Expr expr, Expr.Subquery subquery) {
        if (Exprs.hasSubquery(expr)) {
            throw unsupported(expr, "a subquery in this place");
        }
        return Exprs.replace(
                Exprs.shift(expr, input.width()),
                node -> node instanceof Expr.Outer outer ? subquery.arguments().get(outer.index()) : null);
    }

    private void join(Plan.JoinKind kind, Plan right, List<Expr> conditions) {
        input = new Plan.Join(kind, input, remove(right), Exprs.and(conditions));
        int[] nodes = {0};
        Plans.visit(input, _ -> nodes[0]++);
        if (nodes[0] > MAX_NODES) {
            throw SqlState.STATEMENT_TOO_COMPLEX.error("the query has too many subqueries for a materialized view");
        }
    }

    private void semiJoin(Expr.Subquery subquery, boolean negated) {
        Unnested right = unnest(subquery, subquery.plan(), true);
        List<Expr> correlation = Exprs.map(right.conditions(), condition -> joined(condition, subquery));
        List<Expr> comparisons = IntStream.range(0, subquery.operands().size())
                .mapToObj(i -> Exprs.condition(
                        subquery.comparison(),
                        subquery.operands().get(i),
                        joined(right.outputs().get(i), subquery)))
                .toList();
        // NOT IN is also not true if a comparison is NULL.
        if (negated && comparisons.size() > 1) {
            join(
                    Plan.JoinKind.ANTI,
                    right.plan(),
                    Exprs.concat(
                            correlation,
                            Exprs.map(
                                    comparisons, comparison -> Exprs.condition(Expr.COALESCE, comparison, Expr.TRUE))));
            return;
        }
        join(negated ? Plan.JoinKind.ANTI : Plan.JoinKind.SEMI, right.plan(), Exprs.concat(correlation, comparisons));
        for (Expr operand :
                negated && !comparisons.isEmpty() ? Exprs.children(comparisons.getFirst()) : List.<Expr>of()) {
            join(
                    Plan.JoinKind.ANTI,
                    right.plan(),
                    Exprs.concat(correlation, List.of(Exprs.condition(Expr.IS_NULL, operand))));
        }
    }

    /** Returns the expression with columns in place of its subqueries, and joins those columns to the input. */
    private Expr value(Expr expr) {
        Expr mapped = Exprs.mapChildren(expr, this::value);
        if (!(mapped instanceof Expr.Subquery subquery)) {
            return mapped;
        }
        return switch (subquery.form()) {
            case EXISTS -> exists(subquery, unnest(subquery, subquery.plan(), true), List.of());
            case ANY -> in(subquery);
            case SCALAR -> scalar(subquery);
            case ARRAY -> throw unsupported(subquery, "ARRAY of a subquery");
        };
    }

    private Expr exists(Expr.Subquery subquery, Unnested right, List<Expr> further) {
        int marker = groupedJoin(subquery, right.plan(), Exprs.concat(right.conditions(), further), List.of());
        return Exprs.not(Exprs.condition(Expr.IS_NULL, new Expr.Column(marker, SqlType.BOOL)));
    }

    private Expr in(Expr.Subquery original) {
        if (original.operands().size() > 1 || !original.comparison().equals("=")) {
            throw unsupported(original, "this comparison with a subquery outside the top level of WHERE");
        }
        Expr operand = original.operands().getFirst();
        Expr.Subquery subquery = new Expr.Subquery(
                original.form(),
                original.plan(),
                Exprs.concat(original.arguments(), List.of(operand)),
                List.of(),
                null,
                original.type(),
                original.position());
        Unnested right = unnest(subquery, subquery.plan(), true);
        Expr candidate = right.outputs().getFirst();
        Expr found = exists(
                subquery,
                right,
                List.of(Exprs.condition(
                        "=", candidate, new Expr.Outer(original.arguments().size(), operand.type()))));
        Expr hasNull = exists(subquery, right, List.of(Exprs.condition(Expr.IS_NULL, candidate)));
        Expr nullAndNotEmpty =
                Exprs.and(List.of(Exprs.condition(Expr.IS_NULL, operand), exists(subquery, right, List.of())));
        return Exprs.condition(
                Expr.CASE,
                found,
                Expr.TRUE,
                Exprs.or(List.of(hasNull, nullAndNotEmpty)),
                Exprs.nullOf(SqlType.BOOL),
                Expr.FALSE);
    }

    private Expr scalar(Expr.Subquery subquery) {
        if (subquery.arguments().isEmpty() && hasAtMostOneRow(subquery.plan())) {
            Expr value = new Expr.Column(input.width(), subquery.type());
            join(Plan.JoinKind.LEFT, subquery.plan(), List.of());
            return value;
        }
        Unnested above = Unnested.of(subquery.plan(), false);
        if (!(above.plan() instanceof Plan.Aggregate aggregate)
                || !aggregate.keys().isEmpty()) {
            throw unsupported(subquery, "a scalar subquery that is not an aggregate of all its rows");
        }
        Unnested below = unnest(subquery, aggregate.input(), false);
        int first = groupedJoin(
                        subquery,
                        below.plan(),
                        below.conditions(),
                        Exprs.map(aggregate.calls(), call -> call.map(below::inline)))
                + 1;
        List<Expr> results = new ArrayList<>();
        for (AggregateCall call : aggregate.calls()) {
            Expr column = new Expr.Column(first + results.size(), call.type());
            // A missing group stands for no rows, whose count is not NULL.
            results.add(
                    call.name().equals("count") ? new Call(Expr.COALESCE, call.type(), column, Exprs.int8(0)) : column);
        }
        Expr value = above.conditions().isEmpty()
                ? above.outputs().getFirst()
                : new Call(
                        Expr.CASE,
                        subquery.type(),
                        Exprs.and(above.conditions()),
                        above.outputs().getFirst(),
                        Exprs.nullOf(subquery.type()));
        if (Exprs.hasSubquery(value)) {
            throw unsupported(value, "a subquery in this place");
        }
        return Exprs.replace(
                Exprs.substitute(value, results),
                node -> node instanceof Expr.Outer outer ? subquery.arguments().get(outer.index()) : null);
    }

    private static boolean hasAtMostOneRow(Plan plan) {
        return switch (plan) {
            case Plan.Aggregate aggregate -> aggregate.keys().isEmpty();
            case Plan.Limit(Plan _, Expr _, Literal(Long count, SqlType _)) when count <= 1 -> true;
            case Plan.Constant constant -> constant.rows().size() <= 1;
            case Plan.Project _, Plan.Filter _, Plan.Sort _ ->
                hasAtMostOneRow(plan.inputs().getFirst());
            default -> false;
        };
    }

    /**
     * Groups the rows by the values that the conditions equate with the outer row, and left-joins the groups.
     *
     * @return the index of a column that is NULL if no group matches; the results of the calls follow it
     */
    private int groupedJoin(Expr.Subquery subquery, Plan rows, List<Expr> conditions, List<AggregateCall> calls) {
        List<Expr> keys = new ArrayList<>();
        List<Expr> local = new ArrayList<>();
        List<Expr> on = new ArrayList<>();
        for (Expr condition : conditions) {
            List<Expr> operands = Exprs.children(condition);
            int inner = !Exprs.isCall(condition, "=")
                    ? -1
                    : IntStream.of(0, 1)
                            .filter(i -> !Exprs.hasOuter(operands.get(i))
                                    && Exprs.columns(operands.get(1 - i)).isEmpty())
                            .findFirst()
                            .orElse(-1);
            if (!Exprs.hasOuter(condition)) {
                local.add(condition);
            } else if (Exprs.columns(condition).isEmpty()) {
                on.add(joined(condition, subquery));
            } else if (inner >= 0) {
                on.add(joined(
                        Exprs.condition(
                                "=",
                                operands.get(1 - inner),
                                new Expr.Column(keys.size(), operands.get(inner).type())),
                        subquery));
                keys.add(operands.get(inner));
            } else {
                throw unsupported(subquery, "a subquery here that is correlated other than by equalities");
            }
        }
        // A constant key, so that there is no group without rows.
        keys.add(Expr.TRUE);
        Plan groups = new Plan.Aggregate(Plans.filter(rows, local), keys, calls);
        if (Plans.isCorrelated(groups)) {
            throw unsupported(subquery, "this correlated subquery");
        }
        int marker = input.width() + keys.size() - 1;
        join(Plan.JoinKind.LEFT, groups, on);
        return marker;
    }
}
