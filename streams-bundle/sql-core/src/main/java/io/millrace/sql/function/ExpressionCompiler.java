package io.millrace.sql.function;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.Values;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/** Turns expressions into trees of closures. */
public final class ExpressionCompiler {

    private final Function<Expr, Evaluator> environment;

    /** @param environment compiles subqueries and outer references */
    public ExpressionCompiler(Function<Expr, Evaluator> environment) {
        this.environment = environment;
    }

    public Evaluator compile(Expr expr) {
        return switch (expr) {
            case Expr.Column(int index, SqlType _) -> row -> row[index];
            case Literal(Object value, SqlType _) -> _ -> value;
            case Call call -> call(call, compileAll(call.arguments()));
            case Expr.Outer _, Expr.Subquery _ -> environment.apply(expr);
        };
    }

    private Evaluator[] compileAll(List<Expr> expressions) {
        return Exprs.map(expressions, this::compile).toArray(Evaluator[]::new);
    }

    public UnaryOperator<Object[]> projection(List<Expr> expressions) {
        Evaluator[] evaluators = compileAll(expressions);
        boolean[] computed = computed(expressions);
        return row -> {
            Object[] values = new Object[evaluators.length];
            evaluateAll(evaluators, computed, row, values);
            return values;
        };
    }

    /** Returns which expressions may create a large value. */
    static boolean[] computed(List<Expr> expressions) {
        boolean[] computed = new boolean[expressions.size()];
        for (int i = 0; i < computed.length; i++) {
            computed[i] = expressions.get(i) instanceof Call call && call.type().size() < 0;
        }
        return computed;
    }

    /** Limits the total size, because many values of the largest size would fill the heap. */
    static void evaluateAll(Evaluator[] evaluators, boolean[] computed, Object[] row, Object[] values) {
        long length = 0;
        for (int i = 0; i < values.length; i++) {
            values[i] = evaluators[i].evaluate(row);
            if (computed[i] && values.length > 2) {
                length += Values.length(values[i]);
                Values.checkLength(length);
            }
        }
    }

    public Function<Object[], Iterable<Object[]>> expander(Plan.Expand node) {
        UnaryOperator<Object[]> functions = projection(node.functions());
        return row -> () -> new Expansion(node, row, functions.apply(row));
    }

    private static Evaluator call(Call call, Evaluator[] arguments) {
        if (Expr.COMPARISONS.contains(call.function())) {
            return comparison(call, arguments[0], arguments[1]);
        }
        return switch (call.function()) {
            case Expr.AND -> connective(arguments, false);
            case Expr.OR -> connective(arguments, true);
            case Expr.NOT -> row -> arguments[0].evaluate(row) instanceof Boolean value ? (Object) !value : null;
            case Expr.IS_NULL -> row -> arguments[0].evaluate(row) == null;
            case Expr.IS_DISTINCT -> row -> Values.compare(arguments[0].evaluate(row), arguments[1].evaluate(row)) != 0;
            case Expr.CASE -> row -> searchedCase(arguments, row);
            case Expr.SIMPLE_CASE -> row -> simpleCase(arguments, row);
            case Expr.COALESCE -> row -> coalesce(arguments, row);
            case Expr.IN -> in(call, arguments);
            case Expr.ANY -> any(Evaluators.comparison((String) constant(call, 0)), arguments[1], arguments[2]);
            case Expr.CAST, Expr.ASSIGN -> Checkpoint.before(cast(call, arguments[0]));
            default -> Checkpoint.before(Routines.get(call.function()).body().compile(call, arguments));
        };
    }

    private static Object constant(Call call, int index) {
        return ((Literal) call.argument(index)).value();
    }

    private static Evaluator comparison(Call call, Evaluator first, Evaluator second) {
        IntPredicate test = Evaluators.comparison(call.function());
        // The most common condition needs no call of another closure.
        if (call.argument(0) instanceof Expr.Column(int index, SqlType _)
                && call.argument(1) instanceof Literal(Long constant, SqlType _)) {
            Boolean less = test.test(-1);
            Boolean equal = test.test(0);
            Boolean greater = test.test(1);
            long limit = constant;
            return row ->
                    row[index] instanceof Long value ? value < limit ? less : value == limit ? equal : greater : null;
        }
        return row -> {
            Object left = first.evaluate(row);
            Object right = second.evaluate(row);
            return left == null || right == null ? null : (Object) test.test(Values.compare(left, right));
        };
    }

    /** @param decisive the value that decides the result alone: false for AND, true for OR */
    private static Evaluator connective(Evaluator[] operands, boolean decisive) {
        return row -> {
            Object result = !decisive;
            for (Evaluator operand : operands) {
                if (!(operand.evaluate(row) instanceof Boolean value)) {
                    result = null;
                } else if (value == decisive) {
                    return decisive;
                }
            }
            return result;
        };
    }

    private static Object searchedCase(Evaluator[] arguments, Object[] row) {
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            if (arguments[i].test(row)) {
                return arguments[i + 1].evaluate(row);
            }
        }
        return arguments[arguments.length - 1].evaluate(row);
    }

    private static Object simpleCase(Evaluator[] arguments, Object[] row) {
        Object operand = arguments[0].evaluate(row);
        for (int i = 1; i + 1 < arguments.length; i += 2) {
            Object value = arguments[i].evaluate(row);
            if (operand != null && Values.compare(operand, value) == 0) {
                return arguments[i + 1].evaluate(row);
            }
        }
        return arguments[arguments.length - 1].evaluate(row);
    }

    private static Object coalesce(Evaluator[] arguments, Object[] row) {
        Object value = null;
        for (int i = 0; value == null && i < arguments.length; i++) {
            value = arguments[i].evaluate(row);
        }
        return value;
    }

    private static Evaluator in(Call call, Evaluator[] arguments) {
        Set<Object> constants = new HashSet<>();
        List<Evaluator> others = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            if (call.argument(i) instanceof Literal literal) {
                constants.add(Values.normalize(literal.value()));
            } else {
                others.add(arguments[i]);
            }
        }
        boolean hasNull = constants.remove(null);
        return row -> {
            Object operand = arguments[0].evaluate(row);
            boolean found = constants.contains(Values.normalize(operand));
            boolean unknown = hasNull || operand == null;
            for (Evaluator other : others) {
                Object value = other.evaluate(row);
                unknown |= value == null;
                found |= value != null && Values.compare(operand, value) == 0;
            }
            return unknown && !found ? null : (Object) found;
        };
    }

    private static Evaluator any(IntPredicate test, Evaluator first, Evaluator second) {
        return row -> {
            Object operand = first.evaluate(row);
            if (!(second.evaluate(row) instanceof List<?> elements)) {
                return null;
            }
            Object result = false;
            for (Object element : elements) {
                if (operand == null || element == null) {
                    result = null;
                } else if (test.test(Values.compare(operand, element))) {
                    return true;
                }
            }
            return result;
        };
    }

    private static Evaluator cast(Call call, Evaluator operand) {
        ZoneId zone = call.arguments().size() > 1 ? ZoneId.of((String) constant(call, 1)) : ZoneOffset.UTC;
        UnaryOperator<Object> converter = Casts.converter(
                call.argument(0).type(), call.type(), zone, call.function().equals(Expr.CAST));
        return row -> converter.apply(operand.evaluate(row));
    }
}
