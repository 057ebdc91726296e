package io.millrace.cdc.chunk;

import io.debezium.DebeziumException;
import io.debezium.bean.StandardBeanNames;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresSchema;
import io.debezium.connector.postgresql.PostgresTaskContext;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

/**
 * The table definitions at the time a snapshot chunk is read. The change stream has its own definitions, as of its
 * position in the WAL. Debezium uses one schema for both, so after an {@code ALTER TABLE} the values of changes or of
 * snapshot rows end up in the wrong columns. Not thread-safe.
 */
public final class ChunkSchema extends PostgresSchema {

    private static final Set<String> UNDEFINED_OBJECT_STATES = Set.of("42P01", "3F000");

    private final PostgresSchema streamed;
    private final PostgresConnection database;
    private Table latest;

    @SuppressWarnings("unchecked") // Debezium's strategies are raw types.
    public ChunkSchema(
            PostgresTaskContext task,
            PostgresConnectorConfig config,
            PostgresSchema streamed,
            PostgresConnection database) {
        super(
                task,
                database.getDefaultValueConverter(),
                config.getTopicNamingStrategy(CommonConnectorConfig.TOPIC_NAMING_STRATEGY),
                config.getBeanRegistry().lookupByName(StandardBeanNames.VALUE_CONVERTER, PostgresValueConverter.class),
                config.getServiceRegistry().tryGetService(CustomConverterRegistry.class));
        this.streamed = streamed;
        this.database = database;
    }

    PostgresConnection database() {
        return database;
    }

    @Override
    public Set<TableId> tableIds() {
        return streamed.tableIds();
    }

    /**
     * Called before each chunk. Locks the table against DDL until the connection's transaction ends.
     *
     * @return null if the table does not exist or is not captured
     */
    @Override
    public Table tableFor(TableId id) {
        Table table = isFilteredOut(id) ? null : lockAndRead(id);
        // Column.equals ignores the case of names.
        if (table != null
                && !(table.equals(latest) && table.retrieveColumnNames().equals(latest.retrieveColumnNames()))) {
            buildAndRegisterSchema(table);
            latest = table;
            if (streamed.tableFor(id) == null) {
                // Debezium dispatches no records for a table that the stream's schema does not know.
                streamed.refresh(table);
            }
        }
        return table;
    }

    private Table lockAndRead(TableId id) {
        try {
            // Release the lock on the previous table, and clear a failed transaction.
            release(database.connection());
            try (Statement lock = database.connection().createStatement()) {
                lock.execute("SELECT FROM " + database.quotedTableIdString(id) + " LIMIT 0");
            } catch (SQLException e) {
                if (!UNDEFINED_OBJECT_STATES.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
                release(database.connection());
                return null;
            }
            Tables found = new Tables();
            database.readSchema(found, null, null, id::equals, null, false);
            return found.forTable(id);
        } catch (SQLException e) {
            throw new DebeziumException("cannot read the columns of " + id + ": " + e.getMessage(), e);
        }
    }

    /**
     * Releases the table lock.
     *
     * @throws SQLException also if the connection is closed
     */
    static void release(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
    }
}
