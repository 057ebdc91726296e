package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;

/**
 * The differences between target databases. Types always have PostgreSQL's names: a column of another database is
 * described by the PostgreSQL type that accepts the same values.
 */
interface Dialect {

    /** @return the table, or null if it does not exist */
    Table find(Connection connection, TableName name) throws SQLException;

    boolean hasSchema(Connection connection, String schema) throws SQLException;

    /** Returns the identifier as the server stores it. */
    default String storedName(String identifier) {
        return identifier;
    }

    /** Returns the name of a new table or column for a topic or field name. */
    default String nameFor(String identifier) {
        return storedName(identifier);
    }

    /** Whether a column of a new table may have this name. */
    default boolean allowsColumn(String column) {
        return !column.isEmpty() && column.indexOf(0) < 0;
    }

    /** @return why this table must not be inferred from part of a topic's name; null if it may be */
    default String reasonNotToInfer(Connection connection, TableName name) throws SQLException {
        return null;
    }

    /**
     * @param type   the PostgreSQL type
     * @param schema the field's schema; null if it has none
     * @param keys   the number of key columns if this column is one of them; otherwise 0
     * @return the type to declare the column with
     */
    String declaredType(String type, Schema schema, int keys);

    /** @param columns the declared types by column name; key columns become NOT NULL */
    String createTable(TableName name, Map<String, String> columns, List<String> key);

    /** @return the statements that add the columns */
    List<String> addColumns(Table table, Map<String, String> columns);

    /** Returns the statements that change columns with a {@link ColumnLimit} to the given wider types. */
    default List<String> widenColumns(Table table, Map<String, String> columns) {
        return List.of();
    }

    /** @return the statement that makes the column nullable; null if the database has none */
    default String allowNull(Connection connection, Table table, String column) throws SQLException {
        return "ALTER TABLE " + table.name() + " ALTER COLUMN " + TableName.quote(column) + " DROP NOT NULL";
    }

    /** @return the statement that deletes all rows of the table */
    default String deleteAll(Connection connection, Table table) throws SQLException {
        return "DELETE FROM " + table.name();
    }

    /** Returns the writer for rows of this shape. */
    RowWriter writer(Shape shape);

    Fault classify(SQLException e);

    /** Classifies a DDL error. Names and types come from the record, so invalid ones are the record's fault. */
    Fault classifyDdl(SQLException e);

    /** Returns whether a DDL statement failed because another task ran it first. */
    boolean isAlreadyExists(SQLException e);

    /** Checks deferred constraints now instead of at commit. */
    default void checkDeferred(Connection connection) throws SQLException {
        // Most databases have none.
    }

    /** @return the statement that makes a non-transactional table transactional; null if it already is */
    default String makeTransactionalSql(Connection connection, Table table) throws SQLException {
        return null;
    }
}
