package io.millrace.jdbc.source;

import io.millrace.jdbc.form.ColumnForm;
import io.millrace.jdbc.form.StandardForms;
import io.millrace.jdbc.form.WallClock;
import io.millrace.jdbc.source.Condition.Parameter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What is asked of a database, in standard SQL and with what JDBC itself knows. */
class Dialect {

    private static final Set<String> LIMITING = Set.of("PostgreSQL", "MySQL", "MariaDB", "SQLite", "H2");

    private final String quote;
    private final CommitDelay delay;
    private final boolean limits;
    private final boolean sortsEnumsByIndex;
    final SourceConfig config;

    Dialect(Connection connection, SourceConfig config) throws SQLException {
        this.quote = connection.getMetaData().getIdentifierQuoteString().strip();
        this.config = config;
        String product = connection.getMetaData().getDatabaseProductName();
        this.limits = LIMITING.contains(product);
        this.sortsEnumsByIndex = product.equals("MySQL") || product.equals("MariaDB");
        // SQLite has one writer at a time, who takes the next number.
        boolean inTurn = product.equals("SQLite") && !config.mode().hasTime();
        this.delay = new CommitDelay(inTurn ? 0 : config.getLong(SourceConfig.COMMIT_DELAY));
    }

    static Dialect of(Connection connection, SourceConfig config) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> new PostgresDialect(connection, config);
            case "SQLite" -> new SqliteDialect(connection, config);
            default -> new Dialect(connection, config);
        };
    }

    /** @return what keeps the server from being read in this mode, with the mend; null if nothing does */
    String problem(Connection connection) throws SQLException {
        return null;
    }

    /** @return why a column's numbers do not grow from row to row, with the mend; null if nothing is known against it */
    String disorder(Connection connection, TableId table, Key number) throws SQLException {
        return null;
    }

    final String quoted(String identifier) {
        return quote.isEmpty() ? identifier : quote + identifier.replace(quote, quote + quote) + quote;
    }

    final String quoted(TableId table) {
        return (table.catalog() == null ? "" : quoted(table.catalog()) + ".") + (table.schema() == null ? "" : quoted(table.schema()) + ".") + quoted(table.table());
    }

    /** All that is there to be read, of the types, schemas and catalogs that the options name. */
    List<TableId> tables(Connection connection) throws SQLException {
        List<TableId> tables = new ArrayList<>();
        DatabaseMetaData catalogue = connection.getMetaData();
        // H2 and others call a plain table so.
        List<String> types = new ArrayList<>(config.getList("table.types"));
        if (types.contains("TABLE")) {
            types.add("BASE TABLE");
        }
        String catalog = config.getString("catalog.pattern") == null ? connection.getCatalog() : config.getString("catalog.pattern");
        try (ResultSet row = catalogue.getTables(catalog, config.getString("schema.pattern"), "%", types.toArray(String[]::new))) {
            while (row.next()) {
                String schema = row.getString("TABLE_SCHEM");
                if (!"INFORMATION_SCHEMA".equalsIgnoreCase(schema)) {
                    tables.add(new TableId(schema == null ? row.getString("TABLE_CAT") : null, schema, row.getString("TABLE_NAME")));
                }
            }
        }
        return tables;
    }

    final List<String> primaryKey(Connection connection, TableId table) throws SQLException {
        Map<Integer, String> columns = new TreeMap<>();
        try (ResultSet row = connection.getMetaData().getPrimaryKeys(table.catalog(), table.schema(), table.table())) {
            while (row.next()) {
                columns.put(row.getInt("KEY_SEQ"), row.getString("COLUMN_NAME"));
            }
        }
        return List.copyOf(columns.values());
    }

    /** Columns or expressions with which an index begins. */
    final List<String> indexed(Connection connection, TableId table) throws SQLException {
        List<String> columns = new ArrayList<>();
        try (ResultSet row = connection.getMetaData().getIndexInfo(table.catalog(), table.schema(), table.table(), false, true)) {
            while (row.next()) {
                if (row.getInt("ORDINAL_POSITION") == 1 && row.getString("COLUMN_NAME") != null) {
                    columns.add(row.getString("COLUMN_NAME"));
                }
            }
        }
        return columns;
    }

    /** @param count how many columns of the result are the table's */
    List<ColumnForm> forms(Connection connection, ResultSetMetaData result, int count, TableId table) throws SQLException {
        return StandardForms.of(result, count);
    }

    /** @return the column as an expression that is sorted in the same order as it is compared */
    final String ordered(Connection connection, TableId table, String column) throws SQLException {
        String plain = "r." + quoted(column);
        if (table == null || !sortsEnumsByIndex) {
            return plain;
        }
        try (ResultSet row = connection.getMetaData().getColumns(table.catalog(), table.schema(), table.table().replace("\\", "\\\\"), "%")) {
            while (row.next()) {
                if (row.getString("TABLE_NAME").equals(table.table()) && row.getString("COLUMN_NAME").equals(column)
                        && Set.of("ENUM", "SET").contains(row.getString("TYPE_NAME"))) {
                    return "CONCAT(" + plain + ")";
                }
            }
        }
        return plain;
    }

    /** A key as a column of a result, from which {@link #read} takes it. */
    String selected(Key key) {
        return key.expression();
    }

    /** A key's value as an offset has it, from which {@link #bind} takes it. */
    String read(ResultSet row, int column, Key key) throws SQLException {
        return switch (key.jdbcType()) {
            case Types.TIMESTAMP -> Objects.toString(WallClock.read(row, column), null);
            case Types.TIMESTAMP_WITH_TIMEZONE -> Objects.toString(row.getObject(column, OffsetDateTime.class), null);
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB, Types.BIT -> key.isBinary() ? BinaryPosition.of(row.getBytes(column)) : row.getString(column);
            case Types.REAL -> {
                // The nearest double of the printed digits is another number than the column has.
                float number = row.getFloat(column);
                yield row.wasNull() ? null : Double.toString(number);
            }
            case Types.NUMERIC, Types.DECIMAL -> {
                BigDecimal number = row.getBigDecimal(column);
                yield number == null ? null : number.toPlainString();
            }
            default -> row.getString(column);
        };
    }

    void bind(PreparedStatement statement, int index, Parameter parameter) throws SQLException {
        if (parameter.key().isBinary()) {
            byte[] bytes = BinaryPosition.bytes(parameter.value());
            statement.setObject(index, parameter.key().jdbcType() == Types.BIT ? new BigDecimal(new BigInteger(1, bytes)) : bytes);
            return;
        }
        switch (parameter.key().jdbcType()) {
            case Types.TIMESTAMP -> WallClock.bind(statement, index, LocalDateTime.parse(parameter.value()));
            case Types.TIMESTAMP_WITH_TIMEZONE -> {
                // Earlier releases stored such a position in the JVM's time zone, without an offset.
                TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(parameter.value(), OffsetDateTime::from, LocalDateTime::from);
                statement.setObject(index, time instanceof LocalDateTime local ? local.atZone(ZoneId.systemDefault()).toOffsetDateTime() : time);
            }
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC, Types.DECIMAL -> statement.setBigDecimal(index, new BigDecimal(parameter.value()));
            default -> statement.setString(index, parameter.value());
        }
    }

    String parameter(Key key) {
        return "?";
    }

    /** Rows behind a position, which may have less columns than the order. */
    Condition behind(List<Key> keys, List<String> position) {
        List<Parameter> parameters = new ArrayList<>();
        List<String> ways = new ArrayList<>();
        for (int last = 0; last < position.size(); last++) {
            List<String> compared = new ArrayList<>();
            for (int i = 0; i <= last; i++) {
                compared.add(keys.get(i).expression() + (i < last ? " = " : " > ") + parameter(keys.get(i)));
                parameters.add(new Parameter(keys.get(i), position.get(i)));
            }
            ways.add(String.join(" AND ", compared));
        }
        return new Condition(ways.stream().collect(Collectors.joining(" OR ", "(", ")")), parameters);
    }

    /** Rows whose time is over: one in the future would hide all that come before it, and one of the present may get others of the same time. */
    Condition past(Key time) {
        Instant latest = Instant.now().minusMillis(delayMs(time));
        return new Condition(time.expression() + " <= " + parameter(time), List.of(new Parameter(time, text(latest, time))));
    }

    final long delayMs(Key time) {
        return Math.max(time.lastsMs(), config.getLong("timestamp.delay.interval.ms"));
    }

    /** A point in time as an offset has it. */
    String text(Instant time, Key key) {
        return key.jdbcType() == Types.TIMESTAMP_WITH_TIMEZONE ? time.toString() : time.atZone(config.zone()).toLocalDateTime().toString();
    }

    /** The end of a statement that needs that many rows only; empty if the database may not know such an end. */
    final String limit(int rows) {
        return limits ? " LIMIT " + rows : "";
    }

    /**
     * Transactions that may have a key for a row that nobody sees yet, with something that tells a person who they are. Called in the transaction that has just
     * looked for the highest key.
     */
    Map<String, String> writers(Connection connection) throws SQLException {
        return delay.writers(System.nanoTime());
    }

    /** All transactions that have not ended, under the names that they have in {@link #writers}. */
    Map<String, String> running(Connection connection) throws SQLException {
        return delay.running(System.nanoTime());
    }
}
