package io.millrace.sql.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Builds, inspects and rewrites plans. */
public final class Plans {

    private Plans() {}

    /** Returns the input itself if there is no condition. */
    public static Plan filter(Plan input, List<Expr> conditions) {
        return conditions.isEmpty() ? input : new Plan.Filter(input, Exprs.and(conditions));
    }

    /** Returns the input itself if the projection would change nothing. */
    public static Plan project(Plan input, List<Expr> expressions) {
        return expressions.equals(Exprs.identity(input.types()))
                ? input
                : new Plan.Project(input, List.copyOf(expressions));
    }

    public static Plan mapInputs(Plan plan, UnaryOperator<Plan> mapper) {
        return map(plan, mapper, UnaryOperator.identity());
    }

    public static Plan mapExpressions(Plan plan, UnaryOperator<Expr> mapper) {
        return map(plan, UnaryOperator.identity(), mapper);
    }

    /** Copies one node with other inputs and other expressions. */
    public static Plan map(Plan plan, UnaryOperator<Plan> inputs, UnaryOperator<Expr> exprs) {
        return switch (plan) {
            case Plan.Scan _, Plan.WorkTable _ -> plan;
            case Plan.Constant node ->
                new Plan.Constant(Exprs.map(node.rows(), row -> Exprs.map(row, exprs)), node.types());
            case Plan.Filter node -> new Plan.Filter(inputs.apply(node.input()), exprs.apply(node.condition()));
            case Plan.Project node ->
                new Plan.Project(inputs.apply(node.input()), Exprs.map(node.expressions(), exprs));
            case Plan.Union node -> new Plan.Union(Exprs.map(node.inputs(), inputs));
            case Plan.Join node ->
                new Plan.Join(
                        node.kind(),
                        inputs.apply(node.left()),
                        inputs.apply(node.right()),
                        Exprs.map(node.leftKeys(), exprs),
                        Exprs.map(node.rightKeys(), exprs),
                        exprs.apply(node.residual()));
            case Plan.TemporalJoin node ->
                new Plan.TemporalJoin(
                        node.outer(),
                        inputs.apply(node.left()),
                        inputs.apply(node.right()),
                        Exprs.map(node.leftKeys(), exprs),
                        Exprs.map(node.rightKeys(), exprs),
                        exprs.apply(node.residual()),
                        exprs.apply(node.asOf()));
            case Plan.Aggregate node ->
                new Plan.Aggregate(
                        inputs.apply(node.input()),
                        Exprs.map(node.keys(), exprs),
                        Exprs.map(node.calls(), call -> call.map(exprs)));
            case Plan.TopN node ->
                new Plan.TopN(
                        inputs.apply(node.input()),
                        Exprs.map(node.partition(), exprs),
                        SortKey.map(node.order(), exprs),
                        node.offset(),
                        node.limit(),
                        node.ranking(),
                        node.numbered());
            case Plan.Window node ->
                new Plan.Window(inputs.apply(node.input()), Exprs.map(node.calls(), call -> call.map(exprs)));
            case Plan.Expand node ->
                new Plan.Expand(
                        inputs.apply(node.input()),
                        Exprs.map(node.functions(), exprs),
                        node.ordinality(),
                        node.outer());
            case Plan.TimeWindow node ->
                new Plan.TimeWindow(
                        inputs.apply(node.input()),
                        node.kind(),
                        node.time(),
                        node.size(),
                        node.slide(),
                        node.offset(),
                        Exprs.map(node.partition(), exprs),
                        node.zone());
            case Plan.Sort node -> new Plan.Sort(inputs.apply(node.input()), SortKey.map(node.order(), exprs));
            case Plan.Limit node ->
                new Plan.Limit(inputs.apply(node.input()), exprs.apply(node.offset()), exprs.apply(node.count()));
            case Plan.Lateral node ->
                new Plan.Lateral(
                        node.outer(),
                        inputs.apply(node.left()),
                        inputs.apply(node.right()),
                        Exprs.map(node.arguments(), exprs),
                        exprs.apply(node.condition()));
            case Plan.Shared node -> new Plan.Shared(inputs.apply(node.input()), node.id());
            case Plan.Recursive node ->
                new Plan.Recursive(inputs.apply(node.left()), inputs.apply(node.right()), node.id(), node.distinct());
        };
    }

    /** Returns the expressions of one node. */
    public static List<Expr> expressions(Plan plan) {
        List<Expr> expressions = new ArrayList<>();
        mapExpressions(plan, expr -> {
            expressions.add(expr);
            return expr;
        });
        return expressions;
    }

    /** Whether the test holds for an expression of any node. It does not descend into subqueries by itself. */
    public static boolean contains(Plan plan, Predicate<Expr> test) {
        return expressions(plan).stream().anyMatch(test)
                || plan.inputs().stream().anyMatch(input -> contains(input, test));
    }

    /** Whether the plan reads an argument of the subquery or lateral join that it is in. */
    public static boolean isCorrelated(Plan plan) {
        List<Plan> inputs = plan instanceof Plan.Lateral lateral ? List.of(lateral.left()) : plan.inputs();
        return expressions(plan).stream().anyMatch(Exprs::hasOuter)
                || inputs.stream().anyMatch(Plans::isCorrelated);
    }

    /** Visits every node, including those of subqueries. */
    public static void visit(Plan plan, Consumer<Plan> visitor) {
        visitor.accept(plan);
        plan.inputs().forEach(input -> visit(input, visitor));
        for (Expr expr : expressions(plan)) {
            Exprs.visit(expr, node -> {
                if (node instanceof Expr.Subquery subquery) {
                    visit(subquery.plan(), visitor);
                }
            });
        }
    }

    /** Copies one node with other plans in the subqueries of its expressions. */
    public static Plan mapSubqueries(Plan plan, UnaryOperator<Plan> mapper) {
        return mapExpressions(plan, expr -> Exprs.hasSubquery(expr) ? mapSubqueries(expr, mapper) : expr);
    }

    private static Expr mapSubqueries(Expr expr, UnaryOperator<Plan> mapper) {
        Expr mapped = Exprs.mapChildren(expr, child -> mapSubqueries(child, mapper));
        return mapped instanceof Expr.Subquery subquery ? subquery.withPlan(mapper.apply(subquery.plan())) : mapped;
    }
}
