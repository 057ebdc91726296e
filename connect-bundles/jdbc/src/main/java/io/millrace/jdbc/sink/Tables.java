package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.DataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tables that topics go to: looked up once per connection, and made or widened where the options allow it. */
final class Tables {

    private static final Logger LOG = LoggerFactory.getLogger(Tables.class);

    private final Dialect dialect;
    private final SchemaEvolver schemas;
    private final String format;
    private final boolean creates;
    private final boolean evolves;
    private final boolean exactlyOnce;
    private final boolean demands;
    private final Map<String, Table> byTopic = new HashMap<>();
    private final Map<String, Table> byName = new HashMap<>();
    private final Map<String, TableName> byCutName = new HashMap<>();

    Tables(SinkConfig config, Dialect dialect) {
        this.dialect = dialect;
        schemas = new SchemaEvolver(dialect, config.insertMode() != SinkConfig.InsertMode.UPDATE && config.getList("fields.whitelist").isEmpty(),
                config.unavailable());
        format = config.tableNameFormat();
        creates = config.getBoolean("auto.create");
        evolves = config.getBoolean("auto.evolve");
        exactlyOnce = config.isExactlyOnce();
        demands = config.requiresExactlyOnce();
    }

    boolean creates() {
        return creates;
    }

    /** Forgets what the catalogue said. */
    void clear() {
        byTopic.clear();
        byName.clear();
    }

    /** @throws DataException if two topics had one table only because the server cuts their names */
    private List<TableName> names(String topic) {
        List<TableName> names = TableName.candidates(format, topic);
        TableName whole = names.getLast();
        boolean cut = !dialect.storedName(whole.table()).equals(whole.table());
        TableName other = cut ? byCutName.putIfAbsent(whole.quoted(), whole) : null;
        if (other != null && !other.equals(whole)) {
            throw new DataException("the tables " + other.table() + " and " + whole.table() + " would collide, because PostgreSQL truncates names to 63 bytes; "
                    + "use a separate sink for each topic and set table.name.format");
        }
        return names;
    }

    /** @return what has been found already, or null */
    Table known(String topic) {
        return byTopic.get(topic);
    }

    /**
     * Looks a table up, in a transaction of its own: SQLite refuses one that looks first and then writes, if another one has written in between.
     *
     * @return null if there is none
     * @throws DataException if the only one is that from which the topic was captured
     */
    Table find(Connection connection, String topic) throws SQLException {
        Table table = look(connection, topic);
        connection.commit();
        return table;
    }

    private Table look(Connection connection, String topic) throws SQLException {
        List<TableName> names = names(topic);
        for (int i = 0; i < names.size(); i++) {
            Table table = dialect.find(connection, names.get(i));
            if (table != null) {
                String objection = i == 0 ? null : dialect.reasonNotToInfer(connection, names.get(i));
                if (objection != null) {
                    throw new DataException("topic " + topic + " has no table of its own, and " + objection + "; set table.name.format to the intended table");
                }
                demandTransactions(connection, table);
                return keep(topic, table);
            }
            if (i == 0 && names.size() > 1 && dialect.hasSchema(connection, names.get(i).schema())) {
                // The table belongs there, as its name says, and is not looked for anywhere else.
                return null;
            }
        }
        return null;
    }

    /** Rows that stay when their transaction is rolled back would be there twice. */
    private void demandTransactions(Connection connection, Table table) throws SQLException {
        String mend = exactlyOnce ? dialect.makeTransactionalSql(connection, table) : null;
        if (mend != null && demands) {
            throw new DataException("the table " + table.name() + " is not transactional, which " + SinkConfig.DELIVERY + "=exactly-once needs: " + mend
                    + ", or set " + SinkConfig.DELIVERY + "=at-least-once");
        } else if (mend != null) {
            LOG.warn("the table {} is not transactional, so rows may be duplicated after a crash: {}", table.name(), mend);
        }
    }

    /** @throws DataException naming the mend */
    Table create(Connection connection, String topic, List<Row> rows) throws SQLException {
        List<TableName> names = names(topic);
        if (!creates) {
            boolean one = names.size() == 1 || dialect.hasSchema(connection, names.getFirst().schema());
            throw new DataException("cannot find table " + (one ? names.getFirst().toString() : names.stream().map(TableName::toString).collect(Collectors.joining(" or ")))
                    + " for the topic " + topic + "; create it, set auto.create=true, or name another one in table.name.format");
        }
        for (TableName name : names) {
            if (name.schema() == null || dialect.hasSchema(connection, name.schema())) {
                define(connection, () -> {
                    schemas.create(connection, name, rows);
                    return true;
                });
                Table made = dialect.find(connection, name);
                connection.commit();
                if (made == null) {
                    throw new DataException("the table " + name + " cannot be created for the topic " + topic);
                }
                return keep(topic, made);
            }
        }
        throw new DataException("cannot find schema " + names.getFirst().schema() + " for the table " + names.getFirst() + "; create it: CREATE SCHEMA "
                + TableName.quote(names.getFirst().schema()));
    }

    /** Whether rows have what could get a column. */
    boolean isTooNarrow(Table table, List<Row> rows) {
        return evolves && schemas.needsChange(table, rows);
    }

    /** The table with columns for all that the rows have, as far as the options and the server allow to add some. */
    Table widened(Connection connection, String topic, Table table, List<Row> rows) throws SQLException {
        try {
            if (!define(connection, () -> schemas.evolve(connection, table, rows))) {
                return table;
            }
        } catch (DataException e) {
            // Rows that need none of the columns can be written all the same; the others tell what they lack.
            LOG.warn("cannot add columns to table {} for the topic {}: {}", table.name(), topic, e.getMessage());
            return table;
        }
        clear();
        return find(connection, topic);
    }

    private Table keep(String topic, Table table) {
        Table one = byName.computeIfAbsent(table.name(), _ -> table);
        byTopic.put(topic, one);
        return one;
    }

    private interface Definition {
        boolean run() throws SQLException;
    }

    /** Definitions are a transaction of their own, so that other tasks see them at once. @return whether anything may have changed */
    private boolean define(Connection connection, Definition definition) throws SQLException {
        try {
            boolean changed = definition.run();
            connection.commit();
            return changed;
        } catch (SQLException e) {
            connection.rollback();
            // Another task was faster.
            if (dialect.isAlreadyExists(e)) {
                return true;
            }
            if (dialect.classifyDdl(e) == Fault.SERVER) {
                throw e;
            }
            throw new DataException("the table cannot be created or altered for the topic: " + e.getMessage(), e);
        }
    }
}
