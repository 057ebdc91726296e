package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Query;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Binds one SELECT, and stacks its nodes in the order in which SQL evaluates the clauses. */
final class SelectBinder {

    private final QueryBinder queries;
    private final Binding binding;
    private final Query.Select select;
    private final Slots slots;
    /** The select list, followed by the expressions that only ORDER BY and DISTINCT ON need. */
    private final List<Expr> targets = new ArrayList<>();

    private final List<Integer> positions = new ArrayList<>();
    private final List<String> names = new ArrayList<>();
    private Scope scope;
    private Plan plan;

    SelectBinder(QueryBinder queries, Query.Select select) {
        this.queries = queries;
        this.binding = queries.binding;
        this.select = select;
        this.slots = new Slots(select.windows());
    }

    QueryBinder.Open bind(List<Query.SortItem> order) {
        FromBinder.Bound from = new FromBinder(queries).bind(select.from());
        scope = from.scope();
        plan = from.plan();
        if (select.where() != null) {
            plan = new Plan.Filter(plan, queries.clause(scope, "WHERE").condition(select.where(), "WHERE"));
        }
        select.items().forEach(this::addItem);
        List<Integer> sorted = Exprs.map(order, item -> target(item.expression(), "ORDER BY"));
        List<Integer> distinctOn = Exprs.map(select.distinctOn(), expression -> target(expression, "DISTINCT ON"));
        if (select.distinct()) {
            if (targets.size() > names.size()) {
                throw SqlState.INVALID_COLUMN_REFERENCE.error(
                        "for SELECT DISTINCT, ORDER BY expressions must appear in select list", positions.getLast());
            }
            targets.replaceAll(binding.typing::key);
        }
        group();
        if (!slots.windows.isEmpty()) {
            append(new Plan.Window(plan, List.copyOf(slots.windows)), Slots.WINDOWS);
        }
        if (!slots.sets.isEmpty()) {
            append(new Plan.Expand(plan, List.copyOf(slots.sets), false, false), Slots.SETS);
        }

        // Untyped constants are left to the caller's projection.
        plan = Plans.project(
                plan, Exprs.map(targets, target -> Typing.isUnknown(target) ? Exprs.nullOf(SqlType.TEXT) : target));
        List<Expr> columns = Exprs.identity(plan.types());
        List<SortKey> keys = IntStream.range(0, order.size())
                .mapToObj(i -> new SortKey(
                        columns.get(sorted.get(i)),
                        order.get(i).descending(),
                        order.get(i).nullsFirst()))
                .toList();
        if (select.distinct()) {
            plan = queries.distinct(plan);
        }
        if (!distinctOn.isEmpty()) {
            distinctOn(Exprs.map(distinctOn, columns::get), keys);
        }
        if (!keys.isEmpty()) {
            plan = new Plan.Sort(plan, binding.enums.sortKeys(keys));
        }
        return new QueryBinder.Open(
                plan,
                IntStream.range(0, names.size())
                        .mapToObj(i -> Typing.isUnknown(targets.get(i)) ? targets.get(i) : columns.get(i))
                        .toList(),
                names);
    }

    private ExpressionBinder binder(String clause) {
        return new ExpressionBinder(queries, scope, slots, clause);
    }

    private void addItem(Query.Item item) {
        int position = item.expression().position();
        List<Scope.Field> fields;
        if (item.expression() instanceof Expression.Star star) {
            fields = binding.step(position, () -> scope.expand(star.qualifier()));
            binding.spend(fields.size());
        } else {
            fields = List.of(new Scope.Field(
                    item.alias() != null ? item.alias() : ColumnNames.of(item.expression()),
                    binder("the select list").bind(item.expression()),
                    false));
        }
        for (Scope.Field field : fields) {
            targets.add(field.expr());
            names.add(field.name());
            positions.add(position);
        }
        checkWidth(targets.size());
    }

    static void checkWidth(int columns) {
        if (columns > Binding.MAX_COLUMNS) {
            throw SqlState.TOO_MANY_COLUMNS.error("target lists can have at most " + Binding.MAX_COLUMNS + " entries");
        }
    }

    /** Returns the index of the column that a number refers to; -1 if the expression is not a constant. */
    static int ordinal(Expression expression, int count, String clause) {
        if (!(expression instanceof Expression.NumberConstant) && !(expression instanceof Expression.Constant)) {
            return -1;
        }
        if (!(expression instanceof Expression.NumberConstant(String text, int position))
                || !text.matches("-?\\d{1,9}")) {
            throw SqlState.SYNTAX_ERROR.error("non-integer constant in " + clause, expression.position());
        }
        int number = Integer.parseInt(text);
        if (number < 1 || number > count) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error(
                    clause + " position " + number + " is not in select list", position);
        }
        return number - 1;
    }

    /** Returns the index of the output column with this number or name; -1 if there is none. */
    private int outputColumn(Expression expression, String clause) {
        int found = ordinal(expression, names.size(), clause);
        for (int i = 0; i < names.size() && expression instanceof Expression.Name name; i++) {
            if (name.parts().equals(List.of(names.get(i)))) {
                if (found >= 0 && !targets.get(found).equals(targets.get(i))) {
                    throw SqlState.AMBIGUOUS_COLUMN.error(
                            clause + " \"" + names.get(i) + "\" is ambiguous", name.position());
                }
                found = found < 0 ? i : found;
            }
        }
        return found;
    }

    /** Returns the index of a sort key among the targets, and adds it if need be. */
    private int target(Expression expression, String clause) {
        return binding.step(expression.position(), () -> {
            int index = outputColumn(expression, clause);
            if (index < 0) {
                Expr expr = binder(clause).bind(expression);
                if (!targets.contains(expr)) {
                    targets.add(expr);
                    positions.add(expression.position());
                    checkWidth(targets.size());
                }
                index = targets.indexOf(expr);
            }
            targets.set(index, binding.typing.key(targets.get(index)));
            return index;
        });
    }

    /** Unlike in ORDER BY, an input column wins over an output column of the same name. */
    private Expr groupKey(Expression expression) {
        return binding.step(expression.position(), () -> {
            boolean input = expression instanceof Expression.Name name
                    && (name.parts().size() > 1
                            || Scope.field(scope.fields(), name.parts().getFirst()) != null);
            int index = input ? -1 : outputColumn(expression, "GROUP BY");
            if (index < 0) {
                return queries.clause(scope, "GROUP BY").key(expression);
            }
            Expr key = ExpressionBinder.withoutSets(binding.typing.key(targets.get(index)), "GROUP BY");
            if (Slots.uses(key, Slots.AGGREGATES)) {
                throw SqlState.GROUPING_ERROR.error("aggregate and window functions are not allowed in GROUP BY");
            }
            targets.set(index, key);
            return key;
        });
    }

    private void group() {
        Expr having = select.having() == null ? Expr.TRUE : binder("HAVING").condition(select.having(), "HAVING");
        if (Slots.uses(having, Slots.WINDOWS)) {
            throw SqlState.WINDOWING_ERROR.error(
                    "window and set-returning functions are not allowed in HAVING",
                    select.having().position());
        }
        if (select.groupingSets().isEmpty() && select.having() == null && slots.aggregates.isEmpty()) {
            return;
        }
        Grouping grouping = new Grouping(
                queries,
                scope,
                select.groupingSets().isEmpty()
                        ? List.of(List.of())
                        : Exprs.map(select.groupingSets(), set -> Exprs.map(set, this::groupKey)));
        for (int i = 0; i < targets.size(); i++) {
            Expr target = targets.get(i);
            targets.set(i, binding.step(positions.get(i), () -> grouping.rewrite(target)));
        }
        slots.windows.replaceAll(call -> call.map(grouping::rewrite));
        slots.sets.replaceAll(call -> Exprs.mapChildren(call, grouping::rewrite));
        Expr condition = select.having() == null
                ? having
                : binding.step(select.having().position(), () -> grouping.rewrite(having));
        plan = grouping.plan(plan, slots.aggregates);
        place(Slots.AGGREGATES, grouping.keyCount());
        plan = Plans.filter(plan, Exprs.conjuncts(Slots.place(condition, Slots.AGGREGATES, grouping.keyCount())));
    }

    private void append(Plan node, int base) {
        place(base, plan.width());
        plan = node;
    }

    private void place(int base, int first) {
        UnaryOperator<Expr> placement = expr -> Slots.place(expr, base, first);
        targets.replaceAll(placement);
        slots.windows.replaceAll(call -> call.map(placement));
        slots.sets.replaceAll(placement);
    }

    private void distinctOn(List<Expr> partition, List<SortKey> keys) {
        List<Expr> leading =
                keys.stream().map(SortKey::expr).takeWhile(partition::contains).toList();
        if (leading.size() < keys.size() && !leading.containsAll(partition)) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error(
                    "SELECT DISTINCT ON expressions must match initial ORDER BY expressions",
                    select.distinctOn().getFirst().position());
        }
        plan = new Plan.TopN(
                plan,
                partition,
                binding.enums.sortKeys(keys.subList(leading.size(), keys.size())),
                0,
                1,
                Plan.Ranking.ROW_NUMBER,
                false);
    }
}
