package io.millrace.sql.ast;

import io.millrace.sql.type.SqlType;
import java.util.List;

/** An item of a FROM clause as written. Optional parts are null. */
public sealed interface From {

    int position();

    record Alias(String name, List<String> columns) {}

    /** @param schema null if the name is not qualified */
    record Table(String schema, String name, Expression asOf, Alias alias, int position) implements From {}

    record Derived(Query query, boolean lateral, Alias alias, int position) implements From {}

    /** @param types those of the alias's columns, if it defines a record */
    record TableFunction(Expression.Invocation call, boolean ordinality, Alias alias, List<SqlType> types, int position)
            implements From {}

    record Aliased(From from, Alias alias, int position) implements From {}

    enum JoinType {
        INNER,
        LEFT,
        RIGHT,
        FULL
    }

    /** @param using empty if there is no USING clause */
    record Join(JoinType type, From left, From right, boolean natural, List<String> using, Expression on, int position)
            implements From {}
}
