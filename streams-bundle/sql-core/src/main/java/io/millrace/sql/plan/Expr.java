package io.millrace.sql.plan;

import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** A typed expression over the columns of one row. The names of the records and their components are stored in plans. */
public sealed interface Expr {

    Expr TRUE = new Literal(true, SqlType.BOOL);
    Expr FALSE = new Literal(false, SqlType.BOOL);

    /** The clock of a materialized view. Its planner replaces this call. */
    Expr NOW = new Call("proctime()", SqlType.TIMESTAMPTZ);

    /** Takes any number of conditions, like {@link #OR}. */
    String AND = "and";

    String OR = "or";
    String NOT = "not";
    String IS_NULL = "is_null";
    String IS_DISTINCT = "is_distinct";
    /** Takes pairs of condition and result, and then the result otherwise. */
    String CASE = "case";
    /** Takes an operand, pairs of value and result, and then the result otherwise. */
    String SIMPLE_CASE = "simple_case";

    String COALESCE = "coalesce";
    /** Takes an operand and the values to compare it with. */
    String IN = "in";
    /** Takes the name of a comparison, an operand and an array. */
    String ANY = "any";
    /** Takes an operand and, if the conversion depends on it, the name of a time zone. */
    String CAST = "cast";
    /** Like {@link #CAST}, but a string that is too long is an error. */
    String ASSIGN = "assign";
    /** The comparisons. The values of both operands have the same Java class. */
    Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

    SqlType type();

    /** A column of the input row, counted from 0. */
    record Column(int index, SqlType type) implements Expr {}

    record Literal(Object value, SqlType type) implements Expr {}

    /** @param function one of the names above, or a signature such as {@code +(int4,int4)} */
    record Call(String function, List<Expr> arguments, SqlType type) implements Expr {

        public Call {
            arguments = List.copyOf(arguments);
        }

        public Call(String function, SqlType type, Expr... arguments) {
            this(function, List.of(arguments), type);
        }

        public Expr argument(int index) {
            return arguments.get(index);
        }

        /** The function's name without its parameter types. */
        public String name() {
            return Exprs.functionName(function);
        }
    }

    /** An argument of the innermost enclosing {@link Subquery} or {@link Plan.Lateral}. */
    record Outer(int index, SqlType type) implements Expr {}

    /**
     * A query in an expression. Its plan refers to the enclosing query only through its arguments.
     *
     * @param operands   for ANY, the values to compare with each row
     * @param comparison for ANY, one of {@link #COMPARISONS}; only {@code =} for more than one operand
     * @param position   where the statement has it, for errors
     */
    record Subquery(
            Form form,
            Plan plan,
            List<Expr> arguments,
            List<Expr> operands,
            String comparison,
            SqlType type,
            int position)
            implements Expr {

        public enum Form {
            SCALAR,
            EXISTS,
            ANY,
            ARRAY
        }

        public Subquery withPlan(Plan other) {
            return new Subquery(form, other, arguments, operands, comparison, type, position);
        }

        /** Ignores the position, so that a select list can repeat a grouping expression. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Subquery that
                    && form == that.form
                    && plan.equals(that.plan)
                    && arguments.equals(that.arguments)
                    && operands.equals(that.operands)
                    && Objects.equals(comparison, that.comparison);
        }

        @Override
        public int hashCode() {
            return Objects.hash(form, arguments, operands);
        }
    }
}
