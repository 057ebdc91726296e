package io.millrace.sql.plan;

import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Describes plans for EXPLAIN. A column is shown by its name, or as {@code #N} if it is computed. */
public final class PlanText {

    private final List<String> lines = new ArrayList<>();
    private final List<Plan> subqueries = new ArrayList<>();

    private PlanText() {}

    /** Returns one line for each node, indented by its depth. */
    public static List<String> lines(Plan plan) {
        PlanText text = new PlanText();
        text.add(plan, 0);
        for (int i = 0; i < text.subqueries.size(); i++) {
            text.lines.add("Subquery " + (i + 1));
            text.add(text.subqueries.get(i), 1);
        }
        return text.lines;
    }

    /** Describes one node without its inputs. */
    public static String line(Plan plan) {
        return lines(plan).getFirst();
    }

    /** Adds the lines of a plan, and returns the names of its columns. */
    private List<String> add(Plan plan, int depth) {
        int line = lines.size();
        lines.add("");
        List<List<String>> inputs = Exprs.map(plan.inputs(), input -> add(input, depth + 1));
        List<String> names = inputs.stream().flatMap(List::stream).toList();
        lines.set(line, Secrets.mask("  ".repeat(depth) + describe(plan, names).strip()));
        List<String> kept = switch (plan) {
            case Plan.Scan scan -> Exprs.map(scan.columns(), Column::name);
            case Plan.Project project -> passedOn(project.expressions(), names);
            case Plan.Aggregate aggregate -> passedOn(aggregate.keys(), names);
            case Plan.TimeWindow _ -> Exprs.concat(names, List.of("window_start", "window_end"));
            default -> names;
        };
        return IntStream.range(0, plan.width())
                .mapToObj(i -> i < kept.size() ? kept.get(i) : "")
                .toList();
    }

    private static List<String> passedOn(List<Expr> expressions, List<String> names) {
        return Exprs.map(expressions, expr -> expr instanceof Expr.Column column ? names.get(column.index()) : "");
    }

    private String describe(Plan plan, List<String> names) {
        return switch (plan) {
            case Plan.Scan node ->
                "Scan " + node.relation() + " (" + String.join(", ", Exprs.map(node.columns(), Column::name)) + ")";
            case Plan.Constant node ->
                "Values: " + node.rows().size() + (node.rows().size() == 1 ? " row" : " rows");
            case Plan.Filter node -> "Filter " + text(node.condition(), names);
            case Plan.Project node -> "Project " + list(node.expressions(), names);
            case Plan.Union _ -> "Union all";
            case Plan.Join node ->
                (node.leftKeys().isEmpty() ? "Nested loop " : "Hash ") + lower(node.kind()) + " join"
                        + on(node, node.leftKeys(), node.rightKeys(), node.residual(), names);
            case Plan.TemporalJoin node ->
                "Temporal " + (node.outer() ? "left" : "inner") + " join as of " + text(node.asOf(), names)
                        + on(node, node.leftKeys(), node.rightKeys(), node.residual(), names);
            case Plan.Aggregate node ->
                ("Aggregate " + String.join(", ", Exprs.map(node.calls(), call -> call(call, names)))).strip()
                        + by(node.keys(), names);
            case Plan.TopN node ->
                "Top " + node.limit() + (node.offset() > 0 ? " after " + node.offset() : "")
                        + by(node.partition(), names) + order(node.order(), names);
            case Plan.Window node ->
                "Window "
                        + String.join(
                                ", ",
                                Exprs.map(
                                        node.calls(),
                                        over -> call(over.call(), names)
                                                + by(over.partition(), names)
                                                + order(over.order(), names)));
            case Plan.Expand node -> "Expand " + list(node.functions(), names);
            case Plan.TimeWindow node ->
                "Time window " + lower(node.kind()) + " of " + new Interval(0, 0, node.size()) + " on "
                        + name(node.time(), names) + (node.zone() == null ? "" : " in " + node.zone())
                        + by(node.partition(), names);
            case Plan.Sort node -> "Sort" + order(node.order(), names);
            case Plan.Limit node ->
                "Limit " + text(node.count(), names)
                        + (node.offset() instanceof Literal offset && offset.value() == null
                                ? ""
                                : " offset " + text(node.offset(), names));
            case Plan.Lateral node ->
                "Lateral " + (node.outer() ? "left" : "inner") + " join (" + list(node.arguments(), names) + ")"
                        + on(node, List.of(), List.of(), node.condition(), names);
            case Plan.Shared node -> "Common table " + node.id();
            case Plan.Recursive node -> "Recursive union " + node.id();
            case Plan.WorkTable node -> "Work table " + node.id();
        };
    }

    private String on(Plan.Binary join, List<Expr> leftKeys, List<Expr> rightKeys, Expr residual, List<String> names) {
        List<Expr> conditions = new ArrayList<>();
        for (int i = 0; i < leftKeys.size(); i++) {
            conditions.add(Exprs.condition(
                    "=",
                    leftKeys.get(i),
                    Exprs.shift(rightKeys.get(i), join.left().width())));
        }
        conditions.addAll(Exprs.conjuncts(residual));
        return conditions.isEmpty() ? "" : " on " + text(Exprs.and(conditions), names);
    }

    private String by(List<Expr> keys, List<String> names) {
        return keys.isEmpty() ? "" : " by " + list(keys, names);
    }

    private String order(List<SortKey> keys, List<String> names) {
        return keys.isEmpty()
                ? ""
                : " ordered by "
                        + String.join(
                                ", ",
                                Exprs.map(keys, key -> text(key.expr(), names) + (key.descending() ? " DESC" : "")));
    }

    private String call(AggregateCall call, List<String> names) {
        return call.name() + "(" + (call.distinct() ? "DISTINCT " : "") + list(call.arguments(), names) + ")"
                + (call.filter().equals(Expr.TRUE) ? "" : " FILTER " + text(call.filter(), names));
    }

    private String list(List<Expr> expressions, List<String> names) {
        return String.join(", ", Exprs.map(expressions, expr -> text(expr, names)));
    }

    private String text(Expr expr, List<String> names) {
        return switch (expr) {
            case Expr.Column column -> name(column.index(), names);
            case Expr.Outer outer -> "$" + (outer.index() + 1);
            case Literal literal -> literal(literal);
            case Expr.Subquery subquery -> {
                subqueries.add(subquery.plan());
                yield lower(subquery.form()) + " subquery " + subqueries.size() + "("
                        + list(Exprs.children(subquery), names) + ")";
            }
            case Call call
            when call.name().equals(Expr.CAST) || call.name().equals(Expr.ASSIGN) ->
                text(call.argument(0), names) + "::" + call.type();
            case Call call
            when isInfix(call) ->
                "("
                        + String.join(
                                " " + call.name() + " ",
                                Exprs.map(
                                        call.arguments()
                                                .subList(
                                                        0,
                                                        call.function().contains("(")
                                                                ? 2
                                                                : call.arguments()
                                                                        .size()),
                                        operand -> text(operand, names)))
                        + ")";
            case Call call -> call.name() + "(" + list(call.arguments(), names) + ")";
        };
    }

    private static boolean isInfix(Call call) {
        return call.arguments().size() > 1
                && (!Character.isLetter(call.name().charAt(0))
                        || call.name().equals(Expr.AND)
                        || call.name().equals(Expr.OR));
    }

    private static String literal(Literal literal) {
        if (literal.value() == null) {
            return "NULL";
        }
        if (literal.value() instanceof Boolean || literal.type().is(Kind.UNKNOWN)) {
            return literal.value().toString();
        }
        String text = TextFormat.format(literal.type(), literal.value(), ZoneOffset.UTC);
        return literal.type().isNumber() ? text : Identifiers.quoteLiteral(text);
    }

    private static String name(int index, List<String> names) {
        return names.get(index).isEmpty() ? "#" + (index + 1) : names.get(index);
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
