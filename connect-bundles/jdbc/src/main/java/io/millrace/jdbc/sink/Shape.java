package io.millrace.jdbc.sink;

import io.millrace.jdbc.sink.SinkConfig.InsertMode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.errors.DataException;

/** Rows of one table with the same columns, which one statement can write. */
final class Shape {

    private final Table table;
    private final InsertMode mode;
    private final boolean deletes;
    private final List<String> fields;
    private final List<String> columns;
    private final List<String> key;
    private final List<String> types;
    private final RowWriter writer;

    /**
     * @param fields the names of a row's fields; for a delete, the key fields
     * @param key    the key fields; empty if there is no key
     * @throws DataException if the table lacks a column, or does not support the insert mode
     */
    Shape(Dialect dialect, Table table, InsertMode mode, boolean deletes, List<String> fields, List<String> key) {
        this.table = table;
        this.mode = mode;
        this.deletes = deletes;
        this.fields = fields;
        this.columns =
                fields.stream().map(field -> column(dialect, table, field)).toList();
        this.key = key.stream().map(field -> column(dialect, table, field)).toList();
        this.types = columns.stream().map(column -> table.columns().get(column)).toList();
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < columns.size(); i++) {
            if (!seen.add(columns.get(i))) {
                throw new DataException(
                        "field " + fields.get(i) + " maps to column " + columns.get(i) + " of " + table.name()
                                + ", as does another field: "
                                + (table.caseless().isEmpty()
                                        ? "PostgreSQL truncates names to 63 bytes"
                                        : "column names are case-insensitive")
                                + "; rename one of them with a transform");
            }
        }
        if (!deletes && mode == InsertMode.UPSERT && !table.rules().isUnique(this.key)) {
            throw new DataException("table " + table.name() + " has no primary key or unique index on the columns "
                    + this.key + ", which insert.mode=upsert needs; add it: ALTER TABLE " + table.name()
                    + " ADD PRIMARY KEY (" + TableName.quote(this.key) + ")");
        }
        if (!deletes && mode == InsertMode.UPSERT && table.rules().hasRewriteRules()) {
            throw new DataException("table " + table.name()
                    + " has rules for INSERT or UPDATE, so PostgreSQL does not allow an upsert; remove them"
                    + " with DROP RULE");
        }
        this.writer = dialect.writer(this);
    }

    /** Creates the shape of a {@code TRUNCATE}. */
    Shape(Dialect dialect, Table table) {
        this.table = table;
        this.mode = InsertMode.INSERT;
        this.deletes = true;
        this.fields = List.of();
        this.columns = List.of();
        this.key = List.of();
        this.types = List.of();
        this.writer = new Truncations.Writer(dialect, table);
    }

    private static String column(Dialect dialect, Table table, String field) {
        String column = table.column(dialect.storedName(field));
        if (column == null) {
            throw new DataException("table " + table.name() + " has no column " + field
                    + "; add it, set auto.evolve=true, or leave the field out with " + "fields.whitelist");
        }
        return column;
    }

    Table table() {
        return table;
    }

    InsertMode mode() {
        return mode;
    }

    boolean deletes() {
        return deletes;
    }

    List<String> fields() {
        return fields;
    }

    List<String> columns() {
        return columns;
    }

    List<String> types() {
        return types;
    }

    List<String> key() {
        return key;
    }

    RowWriter writer() {
        return writer;
    }

    /** Returns a hint for an error with this SQLSTATE, or an empty string. */
    String advice(String state) {
        return switch (String.valueOf(state)) {
            case "23505" -> mode == InsertMode.INSERT ? "; insert.mode=upsert replaces an existing row" : "";
            case "22021" -> "; if the string contains the character U+0000, set " + SinkConfig.NUL_REPLACEMENT;
            default -> "";
        };
    }

    /** Whether this is an update with only key columns. */
    boolean writesNothing() {
        return !deletes && mode == InsertMode.UPDATE && updatedColumns().isEmpty();
    }

    /** Columns that an update writes. */
    List<String> updatedColumns() {
        return columns.stream()
                .filter(column ->
                        !key.contains(column) && !table.rules().alwaysIdentity().contains(column))
                .toList();
    }

    /** Whether a row may be reordered ahead of earlier rows with other keys. */
    boolean mayReorder() {
        TableRules rules = table.rules();
        return rules.onlyKeyMatters(key)
                && rules.exact().containsAll(key)
                && (deletes || columns.containsAll(rules.sequenced()));
    }

    /** Whether a later row with the same key and shape supersedes an earlier one. */
    boolean supersedesEarlier() {
        return !deletes && mode != InsertMode.INSERT && table.rules().onlyKeyMatters(key);
    }

    /** Whether a key may occur twice in one run. A duplicate insert then fails, as it would separately. */
    boolean allowsDuplicateKeys() {
        return deletes || mode == InsertMode.INSERT || writer.writesInOrder();
    }

    /** Whether a run may have several rows. A join applies them in any order and picks any of two with equal keys. */
    boolean allowsMultipleRows() {
        return deletes
                || writer.writesInOrder()
                || mode != InsertMode.UPDATE && !updatesFirst()
                || table.rules().onlyKeyMatters(key) && table.rules().exact().containsAll(key);
    }

    /** Whether to update before inserting: an upsert that omits a NOT NULL column fails even if the row exists. */
    boolean updatesFirst() {
        return mode == InsertMode.UPSERT && !columns.containsAll(table.rules().required());
    }
}
