package io.millrace.jdbc.source;

import java.util.ArrayList;
import java.util.List;

/** A fragment of a {@code WHERE} clause with its parameters in order. */
record Condition(String sql, List<Parameter> parameters) {

    static final Condition NONE = new Condition("", List.of());

    /** @param value in the format stored in offsets */
    record Parameter(SortKey key, String value) {}

    static Condition of(String sql) {
        return new Condition(sql, List.of());
    }

    Condition and(Condition other) {
        if (sql.isEmpty() || other.sql.isEmpty()) {
            return sql.isEmpty() ? other : this;
        }
        List<Parameter> all = new ArrayList<>(parameters);
        all.addAll(other.parameters);
        return new Condition(sql + " AND " + other.sql, all);
    }

    /** Returns the full {@code WHERE} clause, or an empty string if there is no condition. */
    String where() {
        return sql.isEmpty() ? "" : " WHERE " + sql;
    }
}
