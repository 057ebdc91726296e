package io.millrace.sql.optimize;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.plan.WindowCall;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Moves all references to the outer row to the top of a subquery, where they can become a join.
 *
 * <p>An equality with the outer row passes a grouping, a limit or a window by becoming one of its partition keys. Any other
 * reference is first resolved by a join with the <em>domain</em>, the distinct arguments of all outer rows, which leaves one
 * such equality. See Neumann and Kemper, "Unnesting Arbitrary Queries" (2015).
 */
final class Decorrelator {

    private final Plan outer;
    private final List<Expr> arguments;

    /**
     * The rows of a subquery for all outer rows at once.
     *
     * @param plan      has the columns of the subquery, and then the keys
     * @param keys      columns that tell which outer rows a row belongs to
     * @param outerKeys what the keys equal
     * @param guards    conditions on the outer row alone
     * @param arguments the columns that hold the arguments; none unless the domain is joined
     */
    private record Partitioned(
            Plan plan, List<Expr> keys, List<Expr> outerKeys, List<Expr> guards, List<Expr> arguments) {

        /** Returns a copy of the node that reads this plan. */
        Plan below(Plan node) {
            return Plans.map(node, _ -> plan, expr -> Unnested.bind(expr, arguments));
        }

        /** @param columns where the result has the keys */
        Unnested correlate(Plan result, List<Expr> columns, List<Expr> outputs, boolean padded) {
            List<Expr> conditions = new ArrayList<>(guards);
            for (int i = 0; i < keys.size(); i++) {
                conditions.add(Exprs.condition("=", outerKeys.get(i), columns.get(i)));
            }
            return new Unnested(result, conditions, outputs, padded);
        }

        /** @param result a node above this plan that passes on its columns, and may append some */
        Unnested passedThrough(Plan result, int width) {
            List<Expr> columns = Exprs.identity(result.types());
            return correlate(
                    result,
                    keys,
                    Exprs.concat(columns.subList(0, width), columns.subList(plan.width(), columns.size())),
                    false);
        }
    }

    /** @param arguments over the row of the outer plan */
    Decorrelator(Plan outer, List<Expr> arguments) {
        this.outer = outer;
        this.arguments = arguments;
    }

    /** @param plan has no subqueries and no lateral joins */
    Unnested unnest(Plan plan) {
        if (!Plans.isCorrelated(plan)) {
            return Unnested.of(plan);
        }
        return switch (plan) {
            case Plan.Sort sort -> unnest(sort.input());
            case Plan.Project project -> unnest(project.input()).select(project.expressions());
            case Plan.Filter filter -> rows(filter.input()).where(filter.condition());
            case Plan.Join join
            when join.kind() == Plan.JoinKind.INNER ->
                rows(join.left()).times(rows(join.right())).where(join.residual());
            case Plan.Join join when !join.kind().preservesRight() -> leftJoin(join);
            case Plan.Aggregate node -> aggregate(rows(node.input()), node.keys(), node.calls());
            case Plan.Limit limit -> limit(limit);
            case Plan.TopN _, Plan.Window _, Plan.Expand _ -> perPartition((Plan.Unary) plan);
            case Plan.Union union -> union(union);
            case Plan.Constant constant -> {
                List<Plan> rows = Exprs.map(constant.rows(), row -> new Plan.Project(Plan.SINGLE_ROW, row));
                yield unnest(rows.size() == 1 ? rows.getFirst() : new Plan.Union(rows));
            }
            default ->
                throw SqlException.unsupported("in a materialized view, a reference to an outer query below a right,"
                        + " full or temporal join or a time window");
        };
    }

    /** Like {@link #unnest}, but the result is not padded. */
    Unnested rows(Plan plan) {
        Unnested rows = unnest(plan);
        if (!rows.padded()) {
            return rows;
        }
        Partitioned all = joinDomain(rows);
        return all.passedThrough(all.plan, plan.width());
    }

    private Unnested aggregate(Unnested input, List<Expr> keys, List<AggregateCall> calls) {
        // The constant key is NULL where a left join finds no group.
        return group(input, keys.isEmpty() ? List.of(Expr.TRUE) : keys, calls, keys.isEmpty());
    }

    /** Returns whether there is a row. */
    Unnested exists(Unnested input) {
        Unnested groups = aggregate(input.select(List.of()), List.of(), List.of());
        Expr marker = Exprs.identity(groups.plan().types()).getLast();
        return new Unnested(
                groups.plan(), groups.conditions(), List.of(Exprs.not(Exprs.condition(Expr.IS_NULL, marker))), true);
    }

    /** Returns the value of the only row. More rows are an error, but only for the outer rows that read the value. */
    Unnested single(Unnested input) {
        Expr value = Exprs.identity(Exprs.types(input.outputs())).getFirst();
        AggregateCall any =
                new AggregateCall("any_value(element)", List.of(value), false, Expr.TRUE, List.of(), value.type());
        return group(input, List.of(), List.of(any, AggregateCall.COUNT_ROWS), true)
                .select(List.of(
                        new Call("single_value(element,int8)", value.type(), value, new Expr.Column(1, SqlType.INT8))));
    }

    /** @param padded whether the keys form one group, which exists even without rows */
    private Unnested group(Unnested input, List<Expr> keys, List<AggregateCall> calls, boolean padded) {
        Plan.Aggregate original = new Plan.Aggregate(input.plan(), keys, calls);
        Partitioned rows = partition(input, Plans.expressions(original));
        Plan.Aggregate node = (Plan.Aggregate) rows.below(original);
        Plan groups = new Plan.Aggregate(rows.plan, Exprs.concat(rows.keys, node.keys()), node.calls());
        List<Expr> columns = Exprs.identity(groups.types());
        int firstCall = columns.size() - calls.size();
        List<Expr> outputs = new ArrayList<>(columns.subList(padded ? firstCall : rows.keys.size(), firstCall));
        for (int i = 0; i < calls.size(); i++) {
            Expr result = columns.get(firstCall + i);
            boolean zeroIfEmpty = padded && calls.get(i).name().endsWith("count");
            outputs.add(zeroIfEmpty ? new Call(Expr.COALESCE, result.type(), result, Exprs.int8(0)) : result);
        }
        return rows.correlate(groups, columns, outputs, padded);
    }

    /** Without an order, any rows are a right answer. */
    private Unnested limit(Plan.Limit limit) {
        long offset = Optimizer.constant(limit.offset(), 0);
        long count = Optimizer.constant(limit.count(), -1);
        if (count < 0 && offset == 0) {
            return unnest(limit.input());
        }
        if (count < 0) {
            throw SqlException.unsupported("OFFSET without LIMIT in a materialized view");
        }
        Sorted input = Sorted.of(limit.input());
        return perPartition(new Plan.TopN(
                        input.plan(), List.of(), input.order(), offset, count, Plan.Ranking.ROW_NUMBER, false))
                .select(Exprs.identity(limit.types()));
    }

    private Unnested perPartition(Plan.Unary node) {
        Partitioned rows = partition(rows(node.input()), Plans.expressions(node));
        Plan result = switch (rows.below(node)) {
            case Plan.TopN top ->
                new Plan.TopN(
                        rows.plan,
                        Exprs.concat(rows.keys, top.partition()),
                        top.order(),
                        top.offset(),
                        top.limit(),
                        top.ranking(),
                        top.numbered());
            case Plan.Window window ->
                new Plan.Window(
                        rows.plan,
                        Exprs.map(
                                window.calls(),
                                over -> new WindowCall(
                                        over.call(),
                                        Exprs.concat(rows.keys, over.partition()),
                                        over.order(),
                                        over.frame())));
            case Plan perRow -> perRow;
        };
        return rows.passedThrough(result, node.input().width());
    }

    /** A left, semi or anti join. */
    private Unnested leftJoin(Plan.Join join) {
        int width = join.left().width();
        Unnested right = rows(join.right());
        Partitioned left = partition(
                rows(join.left()),
                Exprs.concat(Exprs.concat(right.conditions(), right.outputs()), List.of(join.residual())));
        // The left columns become further arguments of the right side.
        List<Expr> leftColumns = Exprs.identity(join.left().types());
        List<Expr> known = left.arguments;
        Unnested matching = right.where(asArguments(join.residual(), width, known.size()));
        Unnested joined = matching.joinedTo(join.kind(), left.plan, Exprs.concat(known, leftColumns));
        return left.correlate(
                joined.plan(),
                left.keys,
                join.kind().returnsRight() ? Exprs.concat(leftColumns, joined.outputs()) : leftColumns,
                false);
    }

    /** Rewrites a join's condition to one over its right row, in which the left columns are arguments from an index on. */
    private static Expr asArguments(Expr condition, int leftWidth, int firstArgument) {
        return Exprs.replace(
                condition,
                node -> node instanceof Expr.Column(int index, SqlType type)
                        ? index < leftWidth
                                ? new Expr.Outer(firstArgument + index, type)
                                : new Expr.Column(index - leftWidth, type)
                        : null);
    }

    private Unnested union(Plan.Union union) {
        List<Partitioned> branches = Exprs.map(union.inputs(), input -> joinDomain(unnest(input)));
        return branches.getFirst().passedThrough(new Plan.Union(Exprs.map(branches, Partitioned::plan)), union.width());
    }

    /** @param above the expressions that will be evaluated on the result */
    private Partitioned partition(Unnested input, List<Expr> above) {
        if (Exprs.concat(above, input.outputs()).stream().anyMatch(Exprs::hasOuter)) {
            return joinDomain(input);
        }
        List<Expr> keys = new ArrayList<>();
        List<Expr> outerKeys = new ArrayList<>();
        List<Expr> guards = new ArrayList<>();
        for (Expr condition : input.conditions()) {
            int inner = innerOperand(condition);
            if (Exprs.columns(condition).isEmpty()) {
                guards.add(condition);
            } else if (inner >= 0) {
                keys.add(((Call) condition).argument(inner));
                outerKeys.add(((Call) condition).argument(1 - inner));
            } else {
                return joinDomain(input);
            }
        }
        Plan plan = Plans.project(input.plan(), Exprs.concat(input.outputs(), keys));
        return new Partitioned(
                plan,
                Exprs.identity(plan.types()).subList(input.outputs().size(), plan.width()),
                outerKeys,
                guards,
                List.of());
    }

    /** Returns which operand of an equality reads only the subquery's row, if the other does not read it; or else -1. */
    private static int innerOperand(Expr condition) {
        List<Expr> operands = Exprs.children(condition);
        return IntStream.of(0, 1)
                .filter(i -> Exprs.isCall(condition, "=")
                        && !Exprs.hasOuter(operands.get(i))
                        && Exprs.columns(operands.get(1 - i)).isEmpty())
                .findFirst()
                .orElse(-1);
    }

    private Partitioned joinDomain(Unnested input) {
        Plan domain =
                new Plan.Aggregate(source(outer), Exprs.concat(List.of(identify(arguments)), arguments), List.of());
        List<Expr> own = Exprs.identity(domain.types());
        Unnested joined = input.joinedTo(
                input.padded() ? Plan.JoinKind.LEFT : Plan.JoinKind.INNER, domain, own.subList(1, own.size()));
        Plan plan = new Plan.Project(joined.plan(), Exprs.concat(joined.outputs(), own));
        List<Expr> columns =
                Exprs.identity(plan.types()).subList(input.outputs().size(), plan.width());
        List<Expr> references = IntStream.range(0, arguments.size())
                .<Expr>mapToObj(i -> new Expr.Outer(i, arguments.get(i).type()))
                .toList();
        return new Partitioned(
                plan,
                columns.subList(0, 1),
                List.of(identify(references)),
                List.of(),
                columns.subList(1, columns.size()));
    }

    /** Skips the joins of earlier subqueries, which the domain would otherwise compute again. */
    private Plan source(Plan plan) {
        return plan instanceof Plan.Join join
                        && join.kind() == Plan.JoinKind.LEFT
                        && arguments.stream()
                                .allMatch(argument -> Exprs.columns(argument).length()
                                        <= join.left().width())
                ? source(join.left())
                : plan;
    }

    /** A join key for values of any type, in which NULL equals NULL, and 1.0 differs from 1.00. */
    private static Expr identify(List<Expr> values) {
        return new Call(
                "array_of(element...)",
                Exprs.map(values, value -> new Call(Expr.CAST, SqlType.TEXT, value)),
                SqlType.TEXT.arrayOf());
    }
}
