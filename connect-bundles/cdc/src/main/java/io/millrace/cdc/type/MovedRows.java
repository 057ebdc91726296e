package io.millrace.cdc.type;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.debezium.DebeziumException;
import io.debezium.bean.StandardBeanNames;
import io.debezium.bean.spi.BeanRegistry;
import io.debezium.bean.spi.BeanRegistryAware;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.processors.spi.PostProcessor;
import io.debezium.relational.Column;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes rows whose key was changed. They come as new rows, but the server's log does not have their large values, as these have not changed: they are read from
 * the table. If the row is another one by now, a later change tells of that. Debezium makes it by its name in {@code post.processors}, and calls it on one thread.
 */
public final class MovedRows implements PostProcessor, BeanRegistryAware {

    private static final Logger LOG = LoggerFactory.getLogger(MovedRows.class);
    /** SQL states: there is no such schema, table or column any more. */
    private static final Set<String> GONE = Set.of("3F000", "42P01", "42703");
    /** Their class for a text that is no value of its column's type. */
    private static final String NO_SUCH_VALUE = "22";
    private static final String NAME = "millrace";
    private static final int LONGEST_PLACEHOLDER = 200;

    private final CommitVisibility visibility = new CommitVisibility();
    private RelationalDatabaseSchema tables;
    private PostgresConnection database;
    private String databaseName;
    private ByteBuffer placeholderBytes;
    private String placeholder;
    /** As it stands in the JSON of an {@code hstore}. */
    private String escapedPlaceholder;

    /** Sets it behind those that the user has. */
    public static void addTo(Map<String, String> properties) {
        properties.merge("post.processors", NAME, (others, own) -> others.isBlank() ? own : others + "," + own);
        properties.put("post.processors." + NAME + ".type", MovedRows.class.getName());
    }

    @Override
    public void configure(Map<String, ?> options) {
        // It has none.
    }

    @Override
    public void injectBeanRegistry(BeanRegistry beans) {
        PostgresConnectorConfig config = beans.lookupByName(StandardBeanNames.CONNECTOR_CONFIG, PostgresConnectorConfig.class);
        tables = beans.lookupByName(StandardBeanNames.DATABASE_SCHEMA, RelationalDatabaseSchema.class);
        database = beans.lookupByName(StandardBeanNames.JDBC_CONNECTION, PostgresConnection.class);
        databaseName = config.databaseName();
        placeholder = new String(config.getUnavailableValuePlaceholder(), StandardCharsets.UTF_8);
        placeholderBytes = ByteBuffer.wrap(config.getUnavailableValuePlaceholder());
        escapedPlaceholder = new String(JsonStringEncoder.getInstance().quoteAsString(placeholder));
    }

    @Override
    public void apply(Object key, Struct change) {
        if (!(key instanceof Struct row) || change.schema().field("op") == null || !"c".equals(change.getString("op"))) {
            return;
        }
        Struct after = change.getStruct("after");
        List<Field> missing = after == null ? List.of() : after.schema().fields().stream().filter(field -> isMissing(after.get(field))).toList();
        if (missing.isEmpty()) {
            return;
        }
        Struct source = change.getStruct("source");
        TableId id = new TableId("", source.getString("schema"), source.getString("table"));
        Table table = tables.tableFor(id);
        if (table == null) {
            id = new TableId(databaseName, id.schema(), id.table());
            table = tables.tableFor(id);
        }
        Object[] there = table == null ? null : read(table, row, source.getInt64("txId"));
        if (there != null) {
            Struct whole = tables.schemaFor(id).valueFromColumnData(there);
            missing.stream().filter(field -> field.schema().isOptional() || whole.getWithoutDefault(field.name()) != null)
                    .forEach(field -> after.put(field, whole.getWithoutDefault(field.name())));
        }
    }

    /** Some values that only look so are read once more, which does no harm. */
    private boolean isMissing(Object value) {
        return switch (value) {
            case String text -> text.length() < LONGEST_PLACEHOLDER && (text.contains(placeholder) || text.contains(escapedPlaceholder));
            case ByteBuffer bytes -> bytes.equals(placeholderBytes);
            case byte[] bytes -> ByteBuffer.wrap(bytes).equals(placeholderBytes);
            case Exact exact -> exact.text().equals(placeholder);
            case Map<?, ?> map -> map.containsKey(placeholder);
            case null, default -> false;
        };
    }

    /** @return null if there is no such row */
    private Object[] read(Table table, Struct key, Long transaction) {
        try {
            return select(table, key, transaction);
        } catch (SQLException _) {
            // The server may have ended the session since the last time.
            database.close();
        }
        try {
            return select(table, key, transaction);
        } catch (SQLException e) {
            String state = String.valueOf(e.getSQLState());
            if (GONE.contains(state) || state.startsWith(NO_SUCH_VALUE)) {
                // No later try would do better, and all changes behind this one would wait for ever.
                LOG.warn("a row of {} whose key was changed comes without its large values, as it cannot be looked up (SQL state {}); millrace capture snapshot sends them",
                        table.id(), state);
                return null;
            }
            throw new DebeziumException("the values of a row of " + table.id() + " whose key was changed cannot be read: " + e.getMessage(), e);
        }
    }

    private Object[] select(Table table, Struct key, Long transaction) throws SQLException {
        if (transaction != null) {
            visibility.await(database.connection(), transaction);
        }
        List<Field> columns = key.schema().fields();
        String sql = "SELECT * FROM " + quoted(table.id().schema()) + "." + quoted(table.id().table()) + " WHERE "
                + columns.stream().map(column -> quoted(column.name()) + " = ?").collect(Collectors.joining(" AND "));
        try (PreparedStatement query = database.connection().prepareStatement(sql)) {
            for (int i = 0; i < columns.size(); i++) {
                // Without a type the server reads the text as one of the column's.
                query.setObject(i + 1, KeyText.of(columns.get(i).schema(), key.get(columns.get(i))), Types.OTHER);
            }
            try (ResultSet found = query.executeQuery()) {
                return found.next() ? values(table, found) : null;
            }
        }
    }

    /** In the columns that the table had when the key was changed; null in those that it has lost since. */
    private Object[] values(Table table, ResultSet row) throws SQLException {
        Object[] values = new Object[table.columns().size()];
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            Column column = table.columnWithName(row.getMetaData().getColumnLabel(i));
            if (column != null) {
                values[column.position() - 1] = database.getColumnValue(row, i, column, table);
            }
        }
        return values;
    }

    private static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    @Override
    public void close() {
        // The connection is the task's.
    }
}
