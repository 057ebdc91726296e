package io.millrace.sql.optimize;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Orders a tree of inner joins greedily, so that there is no cross product while a join on a key is possible. */
final class JoinOrder {

    /** @param columns its columns in the row of the original tree */
    private record Input(Plan plan, BitSet columns, boolean filtered) {}

    private final List<SqlType> types;
    private final List<Input> inputs = new ArrayList<>();
    private final List<Expr> conditions = new ArrayList<>();
    private final Map<Expr, BitSet> columnsOf = new IdentityHashMap<>();

    JoinOrder(FilterPushdown pushdown, Plan.Join root, List<Expr> filters) {
        types = root.types();
        flatten(root, 0);
        conditions.addAll(filters);
        inputs.replaceAll(input -> {
            int first = Math.max(0, input.columns.nextSetBit(0));
            List<Expr> own = Exprs.map(
                    FilterPushdown.take(conditions, within(input.columns)),
                    condition -> Exprs.shift(condition, -first));
            return new Input(pushdown.push(input.plan, own), input.columns, !own.isEmpty());
        });
    }

    static boolean canReorder(Plan.Join join) {
        return join.kind() == Plan.JoinKind.INNER && !Exprs.isVolatile(join.residual());
    }

    private void flatten(Plan plan, int first) {
        if (plan instanceof Plan.Join join && canReorder(join)) {
            flatten(join.left(), first);
            flatten(join.right(), first + join.left().width());
            conditions.addAll(Exprs.conjuncts(Exprs.shift(join.residual(), first)));
        } else {
            BitSet columns = new BitSet();
            columns.set(first, first + plan.width());
            inputs.add(new Input(plan, columns, false));
        }
    }

    private Predicate<Expr> within(BitSet columns) {
        return expr -> columnsOf.computeIfAbsent(expr, Exprs::columns).stream().allMatch(columns::get);
    }

    Plan plan(boolean preferFiltered) {
        BitSet joined = new BitSet();
        int[] positions = new int[types.size()];
        Plan plan = null;
        while (!inputs.isEmpty()) {
            int next = 0;
            int best = -1;
            for (int i = 0; i < inputs.size(); i++) {
                int score = 2 * connection(joined, inputs.get(i).columns)
                        + (preferFiltered && inputs.get(i).filtered ? 1 : 0);
                next = score > best ? i : next;
                best = Math.max(best, score);
            }
            Input input = inputs.remove(next);
            int shift = joined.cardinality() - input.columns.nextSetBit(0);
            input.columns.stream().forEach(column -> positions[column] = column + shift);
            joined.or(input.columns);
            List<Expr> on = Exprs.map(
                    FilterPushdown.take(conditions, within(joined)),
                    condition -> Exprs.renumber(condition, column -> positions[column]));
            plan = plan == null
                    ? Plans.filter(input.plan, on)
                    : FilterPushdown.withKeys(Plan.JoinKind.INNER, plan, input.plan, on);
        }
        return Plans.project(
                plan, Exprs.map(Exprs.identity(types), column -> Exprs.renumber(column, index -> positions[index])));
    }

    /** Returns 2 if an equality connects the columns, 1 if another condition does, and otherwise 0. */
    private int connection(BitSet joined, BitSet candidate) {
        BitSet both = (BitSet) joined.clone();
        both.or(candidate);
        return conditions.stream()
                .filter(within(both))
                .mapToInt(condition ->
                        FilterPushdown.leftOperand(condition, within(joined), within(candidate)) >= 0 ? 2 : 1)
                .max()
                .orElse(0);
    }
}
