package io.millrace.sql.function;

/** A compiled expression, for one thread. */
@FunctionalInterface
public interface Evaluator {

    /** @throws SqlException if the expression fails for this row */
    Object evaluate(Object[] row);

    /** Whether a condition is true, and neither false nor NULL. */
    default boolean test(Object[] row) {
        return evaluate(row) instanceof Boolean result && result;
    }
}
