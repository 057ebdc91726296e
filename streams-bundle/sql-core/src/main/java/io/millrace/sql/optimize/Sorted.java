package io.millrace.sql.optimize;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.plan.SortKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the order of a plan's rows explicit, because the rows of a view have none.
 *
 * @param plan  has the columns of the original, and then those that only the order needs
 * @param order empty if the original has no order
 */
record Sorted(Plan plan, List<SortKey> order) {

    static Sorted of(Plan plan) {
        return switch (plan) {
            case Plan.Sort sort -> new Sorted(sort, sort.order());
            case Plan.Filter _, Plan.Limit _ -> {
                Sorted input = of(plan.inputs().getFirst());
                yield new Sorted(Plans.mapInputs(plan, _ -> input.plan), input.order);
            }
            case Plan.Project project -> {
                Sorted input = of(project.input());
                List<Expr> columns = new ArrayList<>(project.expressions());
                List<SortKey> order = SortKey.map(input.order, key -> {
                    columns.add(key);
                    return new Expr.Column(columns.size() - 1, key.type());
                });
                yield new Sorted(new Plan.Project(input.plan, columns), order);
            }
            default -> new Sorted(plan, List.of());
        };
    }

    /** Lets {@code array_agg} and its like collect a sorted subquery in its order. */
    static Plan.Aggregate inheritOrder(Plan.Aggregate node) {
        Sorted input = of(node.input());
        if (input.order.isEmpty()) {
            return node;
        }
        return new Plan.Aggregate(
                input.plan,
                node.keys(),
                Exprs.map(
                        node.calls(),
                        call -> call.name().endsWith("_agg") && call.order().isEmpty() && !call.distinct()
                                ? new AggregateCall(
                                        call.function(),
                                        call.arguments(),
                                        false,
                                        call.filter(),
                                        input.order,
                                        call.type())
                                : call));
    }
}
