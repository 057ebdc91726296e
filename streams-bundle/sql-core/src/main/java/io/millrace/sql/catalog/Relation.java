package io.millrace.sql.catalog;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.List;

/**
 * Something that a query can read.
 *
 * @param primaryKey column names; empty if there is none
 * @param definition the text of a view's query; otherwise null
 */
public record Relation(RelationName name, Kind kind, List<Column> columns, List<String> primaryKey, String definition) {

    public enum Kind {
        TABLE,
        SOURCE,
        TOPIC,
        VIEW,
        MATERIALIZED_VIEW
    }

    /** The columns that {@code *} selects. */
    public List<Column> visibleColumns() {
        return columns.stream().filter(column -> !column.hidden()).toList();
    }
}
