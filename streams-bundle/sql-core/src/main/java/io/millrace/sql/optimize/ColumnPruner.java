package io.millrace.sql.optimize;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.plan.WindowCall;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.function.UnaryOperator;

/** Removes the columns that nothing reads, so that scans decode less and joins keep less. */
final class ColumnPruner {

    private ColumnPruner() {}

    static Plan prune(Plan plan) {
        return prune(plan, range(plan.width()));
    }

    /** Returns a plan with exactly the wanted columns, in their order. */
    private static Plan prune(Plan plan, BitSet wanted) {
        return switch (plan) {
            case Plan.Scan scan -> new Plan.Scan(scan.relation(), select(scan.columns(), wanted, 0));
            case Plan.Constant constant ->
                new Plan.Constant(
                        Exprs.map(constant.rows(), row -> select(row, wanted, 0)), select(constant.types(), wanted, 0));
            case Plan.Union union -> Plans.mapInputs(union, input -> prune(input, wanted));
            case Plan.Project project -> {
                Plan.Project pruned = (Plan.Project) withInput(
                        new Plan.Project(project.input(), select(project.expressions(), wanted, 0)), new BitSet());
                yield project(pruned.input(), pruned.expressions());
            }
            case Plan.Aggregate node -> {
                BitSet kept = union(wanted, range(node.keys().size()));
                yield narrow(
                        withInput(
                                new Plan.Aggregate(
                                        node.input(),
                                        node.keys(),
                                        select(node.calls(), wanted, node.keys().size())),
                                new BitSet()),
                        kept,
                        wanted);
            }
            case Plan.Window window -> {
                List<WindowCall> calls =
                        select(window.calls(), wanted, window.input().width());
                yield calls.isEmpty()
                        ? prune(window.input(), wanted)
                        : passThrough(new Plan.Window(window.input(), calls), wanted, wanted);
            }
            case Plan.TopN top ->
                passThrough(
                        new Plan.TopN(
                                top.input(),
                                top.partition(),
                                top.order(),
                                top.offset(),
                                top.limit(),
                                top.ranking(),
                                wanted.get(top.input().width())),
                        wanted,
                        wanted);
            case Plan.Shared _, Plan.Recursive _, Plan.WorkTable _ ->
                narrow(Plans.mapInputs(plan, ColumnPruner::prune), range(plan.width()), wanted);
            case Plan.Unary node -> passThrough(node, range(node.width()), wanted);
            case Plan.Binary join -> join(join, wanted);
        };
    }

    /** Prunes the input of a node to the given columns and those that the node reads, which are added to the set. */
    private static Plan withInput(Plan.Unary node, BitSet needed) {
        Plans.expressions(node).forEach(expr -> needed.or(Exprs.columns(expr)));
        if (node instanceof Plan.TimeWindow window) {
            needed.set(window.time());
        }
        Plan pruned = Plans.map(node, input -> prune(input, needed), renumber(needed));
        return pruned instanceof Plan.TimeWindow window
                ? new Plan.TimeWindow(
                        window.input(),
                        window.kind(),
                        position(needed, window.time()),
                        window.size(),
                        window.slide(),
                        window.offset(),
                        window.partition(),
                        window.zone())
                : pruned;
    }

    /** @param appended has the original indexes of the columns that the node appends to its input */
    private static Plan passThrough(Plan.Unary node, BitSet appended, BitSet wanted) {
        int width = node.input().width();
        BitSet needed = wanted.get(0, width);
        Plan pruned = withInput(node, needed);
        BitSet present = (BitSet) appended.clone();
        present.clear(0, width);
        return narrow(pruned, union(present, needed), wanted);
    }

    private static Plan join(Plan.Binary node, BitSet wanted) {
        int width = node.left().width();
        int total = width + node.right().width();
        BitSet needed = (BitSet) wanted.clone();
        List<Expr> overBoth = switch (node) {
            case Plan.Join join -> keysAnd(join.leftKeys(), join.rightKeys(), width, List.of(join.residual()));
            case Plan.TemporalJoin join ->
                keysAnd(join.leftKeys(), join.rightKeys(), width, List.of(join.residual(), join.asOf()));
            default -> Plans.expressions(node);
        };
        overBoth.forEach(expr -> needed.or(Exprs.columns(expr)));
        // The right side of a temporal join keeps its event time, which no expression reads.
        if (node instanceof Plan.TemporalJoin join && !join.asOf().equals(Expr.NOW)) {
            needed.set(width, total);
        }
        BitSet rightNeeded = needed.get(width, total);
        Plan left = prune(node.left(), needed.get(0, width));
        Plan right = prune(node.right(), rightNeeded);
        UnaryOperator<Expr> both = renumber(needed);
        Plan pruned = switch (node) {
            case Plan.Join join ->
                new Plan.Join(
                        join.kind(),
                        left,
                        right,
                        Exprs.map(join.leftKeys(), both),
                        Exprs.map(join.rightKeys(), renumber(rightNeeded)),
                        both.apply(join.residual()));
            case Plan.TemporalJoin join ->
                new Plan.TemporalJoin(
                        join.outer(),
                        left,
                        right,
                        Exprs.map(join.leftKeys(), both),
                        Exprs.map(join.rightKeys(), renumber(rightNeeded)),
                        both.apply(join.residual()),
                        both.apply(join.asOf()));
            case Plan.Lateral join ->
                new Plan.Lateral(
                        join.outer(), left, right, Exprs.map(join.arguments(), both), both.apply(join.condition()));
            case Plan.Recursive _ -> throw new IllegalArgumentException("not a join");
        };
        return narrow(pruned, needed, wanted);
    }

    private static List<Expr> keysAnd(List<Expr> leftKeys, List<Expr> rightKeys, int width, List<Expr> others) {
        return Exprs.concat(Exprs.concat(leftKeys, Exprs.map(rightKeys, key -> Exprs.shift(key, width))), others);
    }

    /** @param present the original indexes of the plan's columns */
    private static Plan narrow(Plan plan, BitSet present, BitSet wanted) {
        List<Expr> columns = Exprs.identity(plan.types());
        return project(
                plan,
                wanted.stream()
                        .mapToObj(index -> columns.get(position(present, index)))
                        .toList());
    }

    /** Merges two projections if that computes nothing twice. */
    private static Plan project(Plan input, List<Expr> expressions) {
        if (input instanceof Plan.Project inner) {
            boolean innerRenames = inner.expressions().stream()
                    .allMatch(expr -> expr instanceof Expr.Column || expr instanceof Literal);
            boolean outerRenames = expressions.stream().allMatch(Expr.Column.class::isInstance)
                    && new HashSet<>(expressions).size() == expressions.size();
            if (innerRenames || outerRenames) {
                return Plans.project(
                        inner.input(), Exprs.map(expressions, expr -> Exprs.substitute(expr, inner.expressions())));
            }
        }
        return Plans.project(input, expressions);
    }

    private static UnaryOperator<Expr> renumber(BitSet present) {
        return expr -> Exprs.renumber(expr, index -> position(present, index));
    }

    private static int position(BitSet present, int index) {
        return present.get(0, index).cardinality();
    }

    /** @param first the column that the list starts at */
    private static <T> List<T> select(List<T> list, BitSet wanted, int first) {
        return wanted.get(first, first + list.size()).stream()
                .mapToObj(list::get)
                .toList();
    }

    private static BitSet range(int width) {
        BitSet columns = new BitSet();
        columns.set(0, width);
        return columns;
    }

    private static BitSet union(BitSet first, BitSet second) {
        BitSet both = (BitSet) first.clone();
        both.or(second);
        return both;
    }
}
