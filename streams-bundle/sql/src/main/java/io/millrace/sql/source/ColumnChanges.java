package io.millrace.sql.source;

import io.millrace.sql.function.Casts;
import io.millrace.sql.type.SqlType;

/** What a change of a column's type means for its readers. */
public final class ColumnChanges {

    private ColumnChanges() {}

    /** Whether each new value either means the same in the old type, or visibly does not fit it. */
    static boolean isReadableAs(SqlType old, SqlType now) {
        if (old.array() || now.array()) {
            return old.equals(now);
        }
        if (old.isEnum()) {
            return now.labels().stream().filter(old.labels()::contains).toList().equals(old.labels());
        }
        return old.kind() == now.kind() || (old.isInteger() && now.isInteger()) || (old.isString() && now.isString());
    }

    /** Whether rows of the old type can be read with the new one while a view is rebuilt. */
    public static boolean isWidening(SqlType old, SqlType now) {
        return Casts.isImplicit(old, now)
                && (old.kind() == now.kind()
                        || old.element().isNumber()
                        || old.element().isString());
    }
}
