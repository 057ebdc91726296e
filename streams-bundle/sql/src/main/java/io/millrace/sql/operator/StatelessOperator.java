package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlException;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Filters, projections, unions, constants, set-returning functions, and tumbling and hopping windows. */
public final class StatelessOperator implements Operator {

    private final Plan node;
    private final Context context;
    private final Receiver out;
    private final Receiver input;

    public StatelessOperator(Plan node, Context context, Receiver out) {
        this.node = node;
        this.context = context;
        this.out = out;
        this.input = switch (node) {
            case Plan.Filter filter -> {
                Evaluator condition = Evaluators.compile(filter.condition());
                yield map(row -> condition.test(row) ? row : null);
            }
            case Plan.Project project -> map(new Projection(project.expressions())::apply);
            case Plan.Expand expand -> flatMap(Evaluators.expander(expand));
            case Plan.TimeWindow window -> new FixedWindows(window, context, out);
            default -> out;
        };
    }

    @Override
    public Receiver input(int index) {
        return input;
    }

    @Override
    public void initialize() {
        if (node instanceof Plan.Constant constant) {
            constant.rows().forEach(row -> map(Evaluators.projection(row)).accept(new Object[0], 1));
        }
    }

    private Receiver map(UnaryOperator<Object[]> function) {
        return (row, weight) -> {
            Object[] result;
            try {
                result = function.apply(row);
            } catch (SqlException e) {
                context.bad(
                        e,
                        weight,
                        row,
                        node instanceof Plan.Unary unary ? unary.input().types() : List.of());
                return;
            }
            if (result != null) {
                out.accept(result, weight);
            }
        };
    }

    /** Operators report their own errors, so only the function throws. */
    private Receiver flatMap(Function<Object[], Iterable<Object[]>> function) {
        return (row, weight) -> {
            try {
                for (Object[] result : function.apply(row)) {
                    out.accept(result, weight);
                }
            } catch (SqlException e) {
                context.bad(
                        e,
                        weight,
                        row,
                        node instanceof Plan.Unary unary ? unary.input().types() : List.of());
            }
        };
    }
}
