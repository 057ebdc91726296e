package io.millrace.sql.function;

import io.millrace.sql.plan.Expr.Call;
import java.util.List;

/**
 * One overload of a function or operator.
 *
 * @param signature  the name in plans, such as {@code left(text,int4)}; it never changes
 * @param parameters type names, or {@code any}, {@code element} and {@code array}; {@code element} and {@code array} stand
 *                   for one element type throughout a call
 * @param variadic   whether the last parameter repeats
 * @param context    what the call receives as a literal after its declared arguments
 */
public record Routine(
        String signature,
        String name,
        List<String> parameters,
        boolean variadic,
        Context context,
        String result,
        Category category,
        Body body) {

    public static final String ANY = "any";
    public static final String ELEMENT = "element";
    public static final String ARRAY = "array";

    public enum Context {
        NONE,
        ZONE,
        SESSION
    }

    /** A set-returning function evaluates to an {@code Iterable}. Aggregate and window functions have no body. */
    public enum Category {
        SCALAR,
        SET,
        AGGREGATE,
        WINDOW
    }

    /** Compiles a call from its compiled arguments. */
    public interface Body {
        Evaluator compile(Call call, Evaluator[] arguments);
    }

    public String parameter(int index) {
        return parameters.get(Math.min(index, parameters.size() - 1));
    }

    public boolean accepts(int count) {
        return variadic ? count >= parameters.size() : count == parameters.size();
    }

    public static boolean isPolymorphic(String parameter) {
        return parameter.equals(ANY) || parameter.equals(ELEMENT) || parameter.equals(ARRAY);
    }
}
