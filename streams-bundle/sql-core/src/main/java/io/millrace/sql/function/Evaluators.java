package io.millrace.sql.function;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.Values;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/** Compiles expressions that read only their row. The results are for one thread. */
public final class Evaluators {

    private static final ExpressionCompiler COMPILER = new ExpressionCompiler(expr -> {
        throw new IllegalArgumentException("needs the query executor: " + expr);
    });

    private Evaluators() {}

    public static Evaluator compile(Expr expr) {
        return COMPILER.compile(expr);
    }

    /** Returns a function from a row to a new row with the values of the expressions. */
    public static UnaryOperator<Object[]> projection(List<Expr> expressions) {
        return COMPILER.projection(expressions);
    }

    /** Returns an order of rows. */
    public static Comparator<Object[]> comparator(List<SortKey> keys) {
        Evaluator[] evaluators = keys.stream().map(key -> compile(key.expr())).toArray(Evaluator[]::new);
        return (left, right) -> {
            int order = 0;
            for (int i = 0; order == 0 && i < evaluators.length; i++) {
                order = compare(keys.get(i), evaluators[i].evaluate(left), evaluators[i].evaluate(right));
            }
            return order;
        };
    }

    /** Returns an order of arrays that hold the values of the keys, starting at an index. */
    public static Comparator<Object[]> valueComparator(List<SortKey> keys, int start) {
        SortKey[] array = keys.toArray(SortKey[]::new);
        return (left, right) -> {
            int order = 0;
            for (int i = 0; order == 0 && i < array.length; i++) {
                order = compare(array[i], left[start + i], right[start + i]);
            }
            return order;
        };
    }

    public static int compare(SortKey key, Object left, Object right) {
        if (left == null || right == null) {
            return key.nullsFirst()
                    ? Boolean.compare(right == null, left == null)
                    : Boolean.compare(left == null, right == null);
        }
        return key.descending() ? Values.compare(right, left) : Values.compare(left, right);
    }

    /** Returns a function from an input row to its output rows. */
    public static Function<Object[], Iterable<Object[]>> expander(Plan.Expand node) {
        return COMPILER.expander(node);
    }

    /** Returns the test for a comparison, which takes the result of {@link Values#compare}. */
    public static IntPredicate comparison(String name) {
        return switch (name) {
            case "=" -> order -> order == 0;
            case "<>" -> order -> order != 0;
            case "<" -> order -> order < 0;
            case "<=" -> order -> order <= 0;
            case ">" -> order -> order > 0;
            case ">=" -> order -> order >= 0;
            default -> throw new IllegalArgumentException("not a comparison: " + name);
        };
    }
}
