package io.millrace.sql.dataflow;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Rewrites a node so that only filters and projections read the clock: its inputs compute what depends on the time. */
final class ClockIsolation {

    private ClockIsolation() {}

    static boolean readsClock(Plan node) {
        return Plans.expressions(node).stream().anyMatch(Exprs::readsClock);
    }

    /** @throws SqlException if there is no such plan */
    static Plan isolate(Plan node) {
        return switch (node) {
            case Plan.Join join -> join(join);
            case Plan.Unary unary -> unary(unary);
            case Plan.Constant constant ->
                new Plan.Union(Exprs.map(constant.rows(), row -> new Plan.Project(Plan.SINGLE_ROW, row)));
            default -> throw inTemporalJoin();
        };
    }

    static SqlException inTemporalJoin() {
        return SqlState.FEATURE_NOT_SUPPORTED.error(
                "a temporal join can use the current time only as FOR SYSTEM_TIME AS OF now(); move conditions to WHERE");
    }

    private static Plan unary(Plan.Unary node) {
        int width = node.input().width();
        List<Expr> columns = new ArrayList<>(Exprs.identity(node.input().types()));
        // The calls of an Expand return sets, so only their arguments are values.
        Plan rewritten = Plans.mapExpressions(
                node,
                expr -> node instanceof Plan.Expand
                        ? Exprs.mapChildren(expr, argument -> computed(argument, columns))
                        : computed(expr, columns));
        Plan widened = Plans.mapInputs(rewritten, input -> new Plan.Project(input, columns));
        return node instanceof Plan.Aggregate ? widened : without(widened, width, columns.size(), node.width());
    }

    /** Returns the expression as a column, which it adds if necessary, unless it does not read the clock. */
    private static Expr computed(Expr expr, List<Expr> columns) {
        if (!Exprs.readsClock(expr)) {
            return expr;
        }
        if (!columns.contains(expr)) {
            columns.add(expr);
        }
        return new Expr.Column(columns.indexOf(expr), expr.type());
    }

    /** Leaves out the columns from one index to another, and those beyond the width. */
    private static Plan without(Plan plan, int from, int to, int width) {
        List<Expr> all = Exprs.identity(plan.types());
        return Plans.project(
                plan,
                IntStream.range(0, width)
                        .mapToObj(i -> all.get(i < from ? i : i + to - from))
                        .toList());
    }

    private static Plan join(Plan.Join join) {
        List<Expr> conditions = Exprs.conjuncts(join.residual());
        List<Expr> timed = conditions.stream().filter(Exprs::readsClock).toList();
        if (join.kind() == Plan.JoinKind.INNER && !timed.isEmpty()) {
            conditions.removeAll(timed);
            return Plans.filter(
                    new Plan.Join(
                            join.kind(),
                            join.left(),
                            join.right(),
                            join.leftKeys(),
                            join.rightKeys(),
                            Exprs.and(conditions)),
                    timed);
        }
        int width = join.left().width();
        List<Expr> left = new ArrayList<>(Exprs.identity(join.left().types()));
        List<Expr> right = new ArrayList<>(Exprs.identity(join.right().types()));
        List<Expr> leftKeys = Exprs.map(join.leftKeys(), key -> computed(key, left));
        List<Expr> rightKeys = Exprs.map(join.rightKeys(), key -> computed(key, right));
        // The first pass finds the width of the left side, on which the indexes of the right columns depend.
        residual(join.residual(), width, left, right);
        Plan widened = new Plan.Join(
                join.kind(),
                Plans.project(join.left(), left),
                Plans.project(join.right(), right),
                leftKeys,
                rightKeys,
                residual(join.residual(), width, left, right));
        return without(widened, width, left.size(), join.width());
    }

    /** Whether it may be a column, which unlike {@code now()} itself must not change all the time. */
    private static boolean isValue(Expr expr) {
        return expr.type().is(SqlType.Kind.BOOL)
                || expr.type().is(SqlType.Kind.DATE)
                || (expr instanceof Expr.Call call && call.name().matches("date_trunc|extract|date_part"));
    }

    private static Expr residual(Expr condition, int width, List<Expr> left, List<Expr> right) {
        IntUnaryOperator moved = index -> index < width ? index : index - width + left.size();
        return Exprs.replace(condition, part -> {
            if (part.equals(Expr.NOW)) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error("in an outer join or a subquery of a materialized view, a"
                        + " comparison with now() can read only one side; use an inner join, or current_date");
            }
            if (!Exprs.readsClock(part)) {
                return Exprs.renumber(part, moved);
            }
            if (!isValue(part)) {
                return null;
            }
            BitSet columns = Exprs.columns(part);
            if (columns.length() <= width) {
                return computed(part, left);
            }
            return columns.nextSetBit(0) >= width
                    ? Exprs.shift(computed(Exprs.shift(part, -width), right), left.size())
                    : null;
        });
    }
}
