package io.millrace.sql.optimize;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.plan.WindowCall;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Moves conditions towards the scans, and turns them into join keys and top-N limits. */
final class FilterPushdown {

    /** Substituting a projection can double a condition at each level. */
    private static final int MAX_GROWTH = 200;

    private final boolean startWithFiltered;

    /** @param startWithFiltered whether a join order starts at a filtered input instead of the first */
    FilterPushdown(boolean startWithFiltered) {
        this.startWithFiltered = startWithFiltered;
    }

    Plan push(Plan plan) {
        return push(plan, List.of());
    }

    /** Returns the plan filtered by the conditions, none of which is volatile. */
    Plan push(Plan plan, List<Expr> conditions) {
        List<Expr> rest = new ArrayList<>(conditions);
        Plan pushed = switch (plan) {
            case Plan.Filter filter -> {
                List<Expr> own = Exprs.conjuncts(filter.condition());
                List<Expr> unmovable = take(own, Exprs::isVolatile);
                yield Plans.filter(push(filter.input(), Exprs.concat(own, take(rest, _ -> true))), unmovable);
            }
            case Plan.Project project ->
                new Plan.Project(push(project.input(), substitute(rest, project.expressions())), project.expressions());
            case Plan.Aggregate node
            when !node.keys().isEmpty() ->
                new Plan.Aggregate(push(node.input(), substitute(rest, node.keys())), node.keys(), node.calls());
            case Plan.Union _, Plan.Sort _ -> {
                List<Expr> all = take(rest, _ -> true);
                yield Plans.mapInputs(plan, input -> push(input, all));
            }
            case Plan.Expand expand -> intoInput(expand, rest);
            case Plan.TimeWindow window when window.kind() != Plan.WindowKind.SESSION -> intoInput(window, rest);
            case Plan.Window window -> ranked(window, rest);
            case Plan.Join join
            when JoinOrder.canReorder(join) -> new JoinOrder(this, join, take(rest, _ -> true)).plan(startWithFiltered);
            case Plan.Join join -> join(join, rest);
            case Plan.TemporalJoin join -> {
                // The left side must stay append-only.
                Predicate<Expr> movable = below(join.left().width()).and(condition -> !Exprs.readsClock(condition));
                Plan.Join keyed = withKeys(
                        Plan.JoinKind.INNER,
                        push(join.left(), take(rest, movable)),
                        push(join.right()),
                        Exprs.conjuncts(join.residual()));
                yield new Plan.TemporalJoin(
                        join.outer(),
                        keyed.left(),
                        keyed.right(),
                        keyed.leftKeys(),
                        keyed.rightKeys(),
                        keyed.residual(),
                        join.asOf());
            }
            case Plan.Lateral join ->
                new Plan.Lateral(
                        join.outer(),
                        push(join.left(), take(rest, below(join.left().width()))),
                        push(join.right()),
                        join.arguments(),
                        join.condition());
            default -> Plans.mapInputs(plan, this::push);
        };
        return Plans.filter(pushed, rest);
    }

    /** Removes the conditions that pass the test, and returns them. */
    static List<Expr> take(List<Expr> conditions, Predicate<Expr> test) {
        Map<Boolean, List<Expr>> parts =
                conditions.stream().collect(Collectors.partitioningBy(test, Collectors.toCollection(ArrayList::new)));
        conditions.clear();
        conditions.addAll(parts.get(false));
        return parts.get(true);
    }

    private static Predicate<Expr> below(int width) {
        return condition -> Exprs.columns(condition).length() <= width;
    }

    private static Predicate<Expr> from(int first) {
        return condition -> Exprs.columns(condition).previousSetBit(first - 1) < 0;
    }

    private static int size(Expr expr) {
        return 1 + Exprs.children(expr).stream().mapToInt(FilterPushdown::size).sum();
    }

    /** Takes the conditions that can be expressed over the input of these expressions. */
    private static List<Expr> substitute(List<Expr> conditions, List<Expr> expressions) {
        IntPredicate movable = index -> index < expressions.size()
                && size(expressions.get(index)) < MAX_GROWTH
                && !Exprs.isVolatile(expressions.get(index))
                && !Exprs.hasSubquery(expressions.get(index));
        Predicate<Expr> renamedOnly = condition ->
                Exprs.columns(condition).stream().allMatch(index -> expressions.get(index) instanceof Expr.Column);
        return Exprs.map(
                take(
                        conditions,
                        condition -> Exprs.columns(condition).stream().allMatch(movable)
                                && (size(condition) < MAX_GROWTH || renamedOnly.test(condition))),
                condition -> Exprs.substitute(condition, expressions));
    }

    private Plan intoInput(Plan.Unary plan, List<Expr> conditions) {
        List<Expr> movable = take(conditions, below(plan.input().width()));
        return Plans.mapInputs(plan, input -> push(input, movable));
    }

    /** Turns {@code row_number() OVER (...) <= n} and the like into a top-N. */
    private Plan ranked(Plan.Window window, List<Expr> conditions) {
        Plan input = push(window.input());
        WindowCall over = window.calls().getFirst();
        if (window.calls().size() == 1
                && Set.of("row_number", "rank", "dense_rank")
                        .contains(over.call().name())) {
            Expr rank = new Expr.Column(input.width(), SqlType.INT8);
            for (Expr condition : conditions) {
                if (!(condition instanceof Call call)
                        || !Expr.COMPARISONS.contains(call.function())
                        || !call.arguments().contains(rank)) {
                    continue;
                }
                boolean rankFirst = call.argument(0).equals(rank);
                String comparison = rankFirst ? call.function() : Exprs.mirror(call.function());
                if (call.argument(rankFirst ? 1 : 0) instanceof Literal(Long bound, SqlType _)
                        && bound >= 1
                        && bound <= Integer.MAX_VALUE
                        && Set.of("=", "<", "<=").contains(comparison)) {
                    conditions.remove(condition);
                    long offset = comparison.equals("=") ? bound - 1 : 0;
                    return new Plan.TopN(
                            input,
                            over.partition(),
                            over.order(),
                            offset,
                            bound - offset - (comparison.equals("<") ? 1 : 0),
                            Plan.Ranking.valueOf(over.call().name().toUpperCase(Locale.ROOT)),
                            true);
                }
            }
        }
        return new Plan.Window(input, window.calls());
    }

    /** WHERE conditions move into a side that is never padded with NULLs, and ON conditions into one that is not preserved. */
    private Plan join(Plan.Join join, List<Expr> conditions) {
        Plan.JoinKind kind = join.kind();
        int width = join.left().width();
        List<Expr> on = Exprs.conjuncts(join.residual());
        List<Expr> unmovable = take(on, Exprs::isVolatile);
        List<Expr> left = Exprs.concat(
                take(on, below(width).and(_ -> !kind.preservesLeft())),
                take(conditions, below(width).and(_ -> !kind.preservesRight())));
        List<Expr> right = Exprs.concat(
                take(on, from(width).and(_ -> !kind.preservesRight())),
                take(conditions, from(width).and(_ -> kind == Plan.JoinKind.RIGHT)));
        return withKeys(
                kind,
                push(join.left(), left),
                push(join.right(), Exprs.map(right, condition -> Exprs.shift(condition, -width))),
                Exprs.concat(on, unmovable));
    }

    /** Builds a join whose keys are the equalities between its sides. */
    static Plan.Join withKeys(Plan.JoinKind kind, Plan left, Plan right, List<Expr> conditions) {
        int width = left.width();
        List<Expr> leftKeys = new ArrayList<>();
        List<Expr> rightKeys = new ArrayList<>();
        List<Expr> residual = new ArrayList<>();
        for (Expr condition : conditions) {
            int side = leftOperand(condition, below(width), from(width));
            if (side < 0) {
                residual.add(condition);
            } else {
                leftKeys.add(((Call) condition).argument(side));
                rightKeys.add(Exprs.shift(((Call) condition).argument(1 - side), -width));
            }
        }
        return new Plan.Join(kind, left, right, leftKeys, rightKeys, Exprs.and(residual));
    }

    /** Returns which operand of an equality belongs to the left side; -1 if the condition is no join key. */
    static int leftOperand(Expr condition, Predicate<Expr> isLeft, Predicate<Expr> isRight) {
        if (!Exprs.isCall(condition, "=") || Exprs.isVolatile(condition)) {
            return -1;
        }
        List<Expr> operands = Exprs.children(condition);
        if (operands.stream().anyMatch(operand -> Exprs.columns(operand).isEmpty())) {
            return -1;
        }
        return IntStream.of(0, 1)
                .filter(i -> isLeft.test(operands.get(i)) && isRight.test(operands.get(1 - i)))
                .findFirst()
                .orElse(-1);
    }
}
