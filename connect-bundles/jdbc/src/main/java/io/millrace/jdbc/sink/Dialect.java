package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;

/**
 * What differs between the databases that are written to. Types have PostgreSQL's names throughout: what a column of another database is called there is what
 * takes the same values.
 */
interface Dialect {

    /** @return the table, or null if there is none */
    Table find(Connection connection, TableName name) throws SQLException;

    boolean hasSchema(Connection connection, String schema) throws SQLException;

    /** A name as the server keeps it. */
    default String kept(String identifier) {
        return identifier;
    }

    /** The name that a new table or column gets for a topic's or field's. */
    default String named(String identifier) {
        return kept(identifier);
    }

    /** Whether a column of a new table may have this name. */
    default boolean allows(String column) {
        return !column.isEmpty() && column.indexOf(0) < 0;
    }

    /** @return why the table must not be taken for the topic, which does not name it whole; null if nothing is against it */
    default String objection(Connection connection, TableName name) throws SQLException {
        return null;
    }

    /**
     * @param type   PostgreSQL's
     * @param schema of the field; null if it has none
     * @param keys   how many columns the key has that this one belongs to; 0 if it does not
     * @return what such a column is declared as
     */
    String declared(String type, Schema schema, int keys);

    /** @param columns their declarations by name; those of the key refuse null */
    String create(TableName name, Map<String, String> columns, List<String> key);

    /** @return one statement or several */
    List<String> add(Table table, Map<String, String> columns);

    /** @param columns wider types by the names of columns that have a {@link Limit}. @return one statement or several */
    default List<String> widen(Table table, Map<String, String> columns) {
        return List.of();
    }

    /** @return the statement after which the column accepts null; null if the database has none */
    default String allowNull(Connection connection, Table table, String column) throws SQLException {
        return "ALTER TABLE " + table.name() + " ALTER COLUMN " + TableName.quote(column) + " DROP NOT NULL";
    }

    /** @return the statement that deletes all rows of the table */
    default String deleteAll(Connection connection, Table table) throws SQLException {
        return "DELETE FROM " + table.name();
    }

    /** How rows of a shape are written. */
    RowWriter writer(Shape shape);

    Fault fault(SQLException refused);

    /** The same for {@code CREATE} and {@code ALTER}, which are made of a record's names and types: what is wrong with these is its fault, too. */
    Fault faultOfDefinition(SQLException refused);

    /** Whether another task was faster with a definition. */
    boolean isThereAlready(SQLException refused);

    /** Has constraints speak that would be asked at the end of the transaction only. */
    default void checkDeferred(Connection connection) throws SQLException {
        // Most databases have none.
    }

    /** @return how the table has to be changed, if what is written to it stays when its transaction is rolled back; null if it does not */
    default String untransactional(Connection connection, Table table) throws SQLException {
        return null;
    }
}
