package io.millrace.sql.format;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Rejects a database's change event that does not fit the columns which its source was created with. Reading on would
 * turn a renamed column into NULL, and round the values of a widened one.
 *
 * @param failure creates the exception for a message, which quotes no value
 */
public record SchemaGuard(RelationName table, Function<String, RuntimeException> failure) {
    /** Every valid value of these types can be read, so an error means that the column has another type. */
    private static final Set<SqlType.Kind> ALWAYS_READABLE = EnumSet.of(
            SqlType.Kind.BOOL,
            SqlType.Kind.INT2,
            SqlType.Kind.INT4,
            SqlType.Kind.INT8,
            SqlType.Kind.NUMERIC,
            SqlType.Kind.FLOAT4,
            SqlType.Kind.FLOAT8,
            SqlType.Kind.UUID,
            SqlType.Kind.VARCHAR);

    /** Returns the message for a change, such as {@code table shop.orders was dropped}. */
    public static String describe(RelationName table, String change) {
        return change + " in the database; drop the source " + table.schema() + " and create it again";
    }

    /** @param start -1 if the event lacks the field */
    Object read(Column column, JsonValues reader, byte[] json, int start, int end) {
        if (start < 0) {
            throw changed(column, "was renamed or dropped");
        }
        Object value;
        try {
            value = reader.readExactly(json, start, end);
        } catch (SqlException e) {
            if (column.type().array() || !ALWAYS_READABLE.contains(column.type().kind())) {
                throw e;
            }
            value = JsonValues.INEXACT;
        }
        if (value == JsonValues.INEXACT) {
            throw changed(column, "no longer fits " + column.type().sqlName());
        } else if (value == null && !column.nullable()) {
            throw changed(column, "is no longer NOT NULL");
        }
        return value;
    }

    private RuntimeException changed(Column column, String how) {
        return failure.apply(describe(table, "column " + column.name() + " of " + table + " " + how));
    }
}
