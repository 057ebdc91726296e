package io.millrace.sql.format;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads a database's change events across schema changes, and rejects one that does not fit the reader's columns.
 * Reading on would turn a missing column into NULL, and round the values of a widened one.
 *
 * @param numbers the column of each field name
 * @param added by column, the text of its value in the events that lack it; null for NULL
 * @param snapshot the offset of a snapshot that supersedes all earlier events
 * @param complete the offset from which events have the added columns
 */
public record SchemaGuard(
        RelationName table,
        Map<String, Integer> numbers,
        Map<Integer, String> added,
        long snapshot,
        long complete,
        boolean checksLabels) {

    /** On an event that repeats an earlier one, the header with that one's offset. */
    public static final String ORIGINAL_OFFSET = "millrace.original.offset";

    /** An event does not fit. The message quotes no value. */
    public static final class MismatchException extends RuntimeException {
        private static final long serialVersionUID = 1;

        MismatchException(String message) {
            super(message, null, false, false);
        }
    }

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

    /** For a table whose schema changes are not known yet. */
    public SchemaGuard(RelationName table) {
        this(table, Map.of(), Map.of(), 0, 0, false);
    }

    /** Returns the message for a change, such as {@code column a of shop.orders was dropped}. */
    public static String describe(String change) {
        return change + "; drop the views and sinks that read it and the sinks' tables, and create them again";
    }

    /** Returns the name, and then the other names of its column. */
    public List<String> names(String name) {
        return Stream.concat(
                        Stream.of(name),
                        numbers.keySet().stream()
                                .filter(other -> numbers.get(other).equals(numbers.get(name))))
                .distinct()
                .toList();
    }

    public static long originalOffset(Record record) {
        for (Header header : record.headers()) {
            if (header.key().equals(ORIGINAL_OFFSET)) {
                return Long.parseLong(Utils.utf8(header.value()));
            }
        }
        return record.offset();
    }

    /** Returns the value of a column that the event lacks. */
    Object missing(Column column, JsonValues reader, Record event) {
        Integer number = numbers.get(column.name());
        if (number == null || !added.containsKey(number) || originalOffset(event) >= complete) {
            throw changed(column, "is missing from a change event");
        }
        return added.get(number) == null ? null : reader.parse(added.get(number));
    }

    Object read(Column column, JsonValues reader, byte[] json, int start, int end) {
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
        } else if (checksLabels
                && value != null
                && column.type().isEnum()
                && !column.type().labels().contains(value)) {
            throw changed(column, "has a new label");
        }
        return value;
    }

    private RuntimeException changed(Column column, String how) {
        return new MismatchException(describe("column " + column.name() + " of " + table + " " + how)
                + ", unless SHOW MATERIALIZED VIEWS names an obstacle to a rebuild that you can remove");
    }
}
