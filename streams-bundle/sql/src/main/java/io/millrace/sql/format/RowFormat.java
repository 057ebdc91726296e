package io.millrace.sql.format;

import io.millrace.sql.type.Column;
import java.util.List;

/**
 * How rows are written to a topic, as JSON objects. The names of its components are stored.
 *
 * @param key       the indexes of the columns that are unique; null if there are none
 * @param surrogate whether the record key is a digest of those columns, because a database cannot use them as a key
 * @param text      whether every value is a string in PostgreSQL's text form, for the JDBC sink
 */
public record RowFormat(
        String topic, List<Column> columns, List<Integer> key, boolean appendOnly, boolean surrogate, boolean text) {

    /** The field of a record key that stands in for key columns. */
    public static final String ROW_ID = "_row";

    /** Whether records have keys, so that the topic is compacted. */
    public boolean isKeyed() {
        return key != null || !appendOnly;
    }

    /** Whether the record key has the key columns, and not {@link #ROW_ID}. */
    public boolean isKeyedByColumns() {
        return key != null && !key.isEmpty() && !surrogate;
    }

    /** Returns it with the key of another format, provided that its own key makes that one unique. */
    public RowFormat keyedAs(RowFormat other) {
        return other.key == null || (key != null && other.key.containsAll(key))
                ? new RowFormat(topic, columns, other.key, false, surrogate, text)
                : this;
    }

    public List<Column> keyColumns() {
        return key == null ? List.of() : key.stream().map(columns::get).toList();
    }
}
