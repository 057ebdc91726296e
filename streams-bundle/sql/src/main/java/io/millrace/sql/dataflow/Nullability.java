package io.millrace.sql.dataflow;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Finds the columns that are never NULL, because only those can be the primary key of a sink's table. */
final class Nullability {

    /** Functions whose result is NULL only if an argument is. */
    private static final Set<String> TOTAL =
            Set.of("+", "*", "/", "%", "abs", "lower", "upper", "date_trunc", "date_bin", "timezone");

    private Nullability() {}

    /** Returns for each column whether it may be NULL. */
    static List<Boolean> of(Plan plan) {
        return switch (plan) {
            case Plan.Scan scan -> Exprs.map(scan.columns(), Column::nullable);
            case Plan.Project node -> of(node.expressions(), node.input());
            case Plan.Aggregate node ->
                Exprs.concat(
                        of(node.keys(), node.input()),
                        Exprs.map(node.calls(), call -> !call.name().equals("count")));
            case Plan.Join node when !node.kind().returnsRight() -> of(node.left());
            case Plan.Join node ->
                Exprs.concat(
                        node.kind().preservesRight() ? all(node.left().width()) : of(node.left()),
                        node.kind().preservesLeft() ? all(node.right().width()) : of(node.right()));
            case Plan.TemporalJoin node ->
                Exprs.concat(of(node.left()), all(node.right().width()));
            case Plan.Unary node ->
                Exprs.concat(
                        of(node.input()),
                        Collections.nCopies(
                                node.width() - node.input().width(),
                                !(node instanceof Plan.TimeWindow || node instanceof Plan.TopN)));
            default -> all(plan.width());
        };
    }

    private static List<Boolean> all(int width) {
        return Collections.nCopies(width, true);
    }

    private static List<Boolean> of(List<Expr> expressions, Plan input) {
        List<Boolean> columns = of(input);
        return Exprs.map(expressions, expr -> isNullable(expr, columns));
    }

    private static boolean isNullable(Expr expr, List<Boolean> columns) {
        return switch (expr) {
            case Expr.Column column -> columns.get(column.index());
            case Expr.Literal literal -> literal.value() == null;
            case Expr.Call call
            when call.function().equals(Expr.COALESCE) ->
                call.arguments().stream().allMatch(argument -> isNullable(argument, columns));
            case Expr.Call call
            when TOTAL.contains(call.name())
                    || (call.function().equals(Expr.CAST)
                            && SortBytes.supports(call.argument(0).type())
                            && !call.type().is(SqlType.Kind.TIME)) ->
                call.arguments().stream().anyMatch(argument -> isNullable(argument, columns));
            default -> true;
        };
    }
}
