package io.millrace.sql.ast;

import io.millrace.sql.type.SqlType;
import java.util.List;

/** An expression as written. Optional parts are null. */
public sealed interface Expression {

    /** The character of the statement where errors point to, counted from 1. */
    int position();

    record NumberConstant(String text, int position) implements Expression {}

    /** @param value a {@code String}, a {@code Boolean}, or null for NULL */
    record Constant(Object value, int position) implements Expression {}

    record Default(int position) implements Expression {}

    /** @param number counted from 1 */
    record Parameter(int number, int position) implements Expression {}

    record Name(List<String> parts, int position) implements Expression {}

    /** @param qualifier empty for all tables */
    record Star(List<String> qualifier, int position) implements Expression {}

    /** @param operator a symbol, or one of the constants here */
    record Operation(String operator, List<Expression> operands, int position) implements Expression {

        public static final String AND = "AND";
        public static final String OR = "OR";
        public static final String NOT = "NOT";
        public static final String IS_NULL = "IS NULL";
        public static final String IS_NOT_NULL = "IS NOT NULL";
        public static final String IS_TRUE = "IS TRUE";
        public static final String IS_FALSE = "IS FALSE";
        public static final String IS_UNKNOWN = "IS UNKNOWN";
        public static final String IS_DISTINCT = "IS DISTINCT FROM";
        /** The first operand is compared with the others. */
        public static final String IN = "IN";

        public static final String SUBSCRIPT = "[]";
        public static final String SLICE = "[:]";

        public Operation(String operator, int position, Expression... operands) {
            this(operator, List.of(operands), position);
        }
    }

    /**
     * @param star        whether the argument list is {@code *}
     * @param withinGroup whether the order comes from WITHIN GROUP
     */
    record Invocation(
            String name,
            List<Expression> arguments,
            boolean star,
            boolean distinct,
            List<Query.SortItem> order,
            boolean withinGroup,
            Expression filter,
            Query.Window over,
            int position)
            implements Expression {

        public Invocation(String name, List<Expression> arguments, int position) {
            this(name, arguments, false, false, List.of(), false, null, null, position);
        }

        /** Whether it has a clause that only aggregate and window functions take. */
        public boolean hasClauses() {
            return star || distinct || !order.isEmpty() || filter != null || over != null;
        }
    }

    record Cast(Expression operand, SqlType type, int position) implements Expression {}

    record Case(
            Expression operand,
            List<Expression> conditions,
            List<Expression> results,
            Expression otherwise,
            int position)
            implements Expression {}

    /** A comparison with ANY or ALL of either a query or an array. */
    record Quantified(Expression operand, String operator, boolean all, Query query, Expression array, int position)
            implements Expression {}

    record ScalarQuery(Query query, int position) implements Expression {}

    record Exists(Query query, int position) implements Expression {}

    record ArrayQuery(Query query, int position) implements Expression {}

    record Array(List<Expression> elements, int position) implements Expression {}

    record Row(List<Expression> fields, int position) implements Expression {}

    record FieldAccess(Expression operand, String field, int position) implements Expression {}
}
