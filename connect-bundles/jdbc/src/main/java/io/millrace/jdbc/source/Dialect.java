package io.millrace.jdbc.source;

import io.millrace.jdbc.form.ColumnMapping;
import io.millrace.jdbc.form.LocalTimestamps;
import io.millrace.jdbc.form.StandardMappings;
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

/** The source's queries for any database, using standard SQL and JDBC metadata. */
class Dialect {

    private static final Set<String> SUPPORTS_LIMIT = Set.of("PostgreSQL", "MySQL", "MariaDB", "SQLite", "H2");

    private final String quote;
    private final CommitDelay delay;
    private final boolean supportsLimit;
    private final boolean sortsEnumsByIndex;
    final SourceConfig config;

    Dialect(Connection connection, SourceConfig config) throws SQLException {
        this.quote = connection.getMetaData().getIdentifierQuoteString().strip();
        this.config = config;
        String product = connection.getMetaData().getDatabaseProductName();
        this.supportsLimit = SUPPORTS_LIMIT.contains(product);
        this.sortsEnumsByIndex = product.equals("MySQL") || product.equals("MariaDB");
        // SQLite has one writer at a time, so ids are committed in order.
        boolean commitsInOrder = product.equals("SQLite") && !config.mode().usesTimestamp();
        this.delay = new CommitDelay(commitsInOrder ? 0 : config.getLong(SourceConfig.COMMIT_DELAY));
    }

    static Dialect of(Connection connection, SourceConfig config) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> new PostgresDialect(connection, config);
            case "SQLite" -> new SqliteDialect(connection, config);
            default -> new Dialect(connection, config);
        };
    }

    /** @return why the server cannot be read in this mode, and the fix; null if it can */
    String problem(Connection connection) throws SQLException {
        return null;
    }

    /** @return why the column's values may not increase monotonically, and the fix; null if no cause is known */
    String orderingProblem(Connection connection, TableId table, SortKey number) throws SQLException {
        return null;
    }

    final String quoted(String identifier) {
        return quote.isEmpty() ? identifier : quote + identifier.replace(quote, quote + quote) + quote;
    }

    final String quoted(TableId table) {
        return (table.catalog() == null ? "" : quoted(table.catalog()) + ".")
                + (table.schema() == null ? "" : quoted(table.schema()) + ".")
                + quoted(table.table());
    }

    /** Lists the readable tables of the configured types, schemas and catalogs. */
    List<TableId> tables(Connection connection) throws SQLException {
        List<TableId> tables = new ArrayList<>();
        DatabaseMetaData metadata = connection.getMetaData();
        // H2 and others use this name for a plain table.
        List<String> types = new ArrayList<>(config.getList("table.types"));
        if (types.contains("TABLE")) {
            types.add("BASE TABLE");
        }
        String catalog = config.getString("catalog.pattern") == null
                ? connection.getCatalog()
                : config.getString("catalog.pattern");
        try (ResultSet row =
                metadata.getTables(catalog, config.getString("schema.pattern"), "%", types.toArray(String[]::new))) {
            while (row.next()) {
                String schema = row.getString("TABLE_SCHEM");
                if (!"INFORMATION_SCHEMA".equalsIgnoreCase(schema)) {
                    tables.add(new TableId(
                            schema == null ? row.getString("TABLE_CAT") : null, schema, row.getString("TABLE_NAME")));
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

    /** Returns the leading column or expression of each index. */
    final List<String> leadingIndexColumns(Connection connection, TableId table) throws SQLException {
        List<String> columns = new ArrayList<>();
        try (ResultSet row =
                connection.getMetaData().getIndexInfo(table.catalog(), table.schema(), table.table(), false, true)) {
            while (row.next()) {
                if (row.getInt("ORDINAL_POSITION") == 1 && row.getString("COLUMN_NAME") != null) {
                    columns.add(row.getString("COLUMN_NAME"));
                }
            }
        }
        return columns;
    }

    /** @param count the number of result columns that belong to the table */
    List<ColumnMapping> mappings(Connection connection, ResultSetMetaData result, int count, TableId table)
            throws SQLException {
        return StandardMappings.of(result, count);
    }

    /** @return the column as an expression that is sorted in the same order as it is compared */
    final String sortExpression(Connection connection, TableId table, String column) throws SQLException {
        String plain = "r." + quoted(column);
        if (table == null || !sortsEnumsByIndex) {
            return plain;
        }
        try (ResultSet row = connection
                .getMetaData()
                .getColumns(table.catalog(), table.schema(), table.table().replace("\\", "\\\\"), "%")) {
            while (row.next()) {
                if (row.getString("TABLE_NAME").equals(table.table())
                        && row.getString("COLUMN_NAME").equals(column)
                        && Set.of("ENUM", "SET").contains(row.getString("TYPE_NAME"))) {
                    return "CONCAT(" + plain + ")";
                }
            }
        }
        return plain;
    }

    /** Returns the select-list expression from which {@link #read} reads the key. */
    String selectExpression(SortKey key) {
        return key.expression();
    }

    /** Reads a key's value in the format that offsets store and {@link #bind} accepts. */
    String read(ResultSet row, int column, SortKey key) throws SQLException {
        return switch (key.jdbcType()) {
            case Types.TIMESTAMP -> Objects.toString(LocalTimestamps.read(row, column), null);
            case Types.TIMESTAMP_WITH_TIMEZONE -> Objects.toString(row.getObject(column, OffsetDateTime.class), null);
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB, Types.BIT ->
                key.isBinary() ? BinaryPosition.of(row.getBytes(column)) : row.getString(column);
            case Types.REAL -> {
                // Parsing the float's printed digits as a double would not give the column's value.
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
            statement.setObject(
                    index, parameter.key().jdbcType() == Types.BIT ? new BigDecimal(new BigInteger(1, bytes)) : bytes);
            return;
        }
        switch (parameter.key().jdbcType()) {
            case Types.TIMESTAMP -> LocalTimestamps.bind(statement, index, LocalDateTime.parse(parameter.value()));
            case Types.TIMESTAMP_WITH_TIMEZONE -> {
                // Earlier releases stored such a position in the JVM's time zone, without an offset.
                TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                        parameter.value(), OffsetDateTime::from, LocalDateTime::from);
                statement.setObject(
                        index,
                        time instanceof LocalDateTime local
                                ? local.atZone(ZoneId.systemDefault()).toOffsetDateTime()
                                : time);
            }
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC, Types.DECIMAL ->
                statement.setBigDecimal(index, new BigDecimal(parameter.value()));
            default -> statement.setString(index, parameter.value());
        }
    }

    String parameter(SortKey key) {
        return "?";
    }

    /** Matches the rows after a position, which may have fewer columns than the sort key. */
    Condition after(List<SortKey> keys, List<String> position) {
        List<Parameter> parameters = new ArrayList<>();
        List<String> alternatives = new ArrayList<>();
        for (int last = 0; last < position.size(); last++) {
            List<String> compared = new ArrayList<>();
            for (int i = 0; i <= last; i++) {
                compared.add(keys.get(i).expression() + (i < last ? " = " : " > ") + parameter(keys.get(i)));
                parameters.add(new Parameter(keys.get(i), position.get(i)));
            }
            alternatives.add(String.join(" AND ", compared));
        }
        return new Condition(alternatives.stream().collect(Collectors.joining(" OR ", "(", ")")), parameters);
    }

    /** Matches past timestamps. A future one would hide all earlier rows, and more rows may get the current one. */
    Condition inThePast(SortKey time) {
        Instant latest = Instant.now().minusMillis(delayMs(time));
        return new Condition(
                time.expression() + " <= " + parameter(time),
                List.of(new Parameter(time, formatInstant(latest, time))));
    }

    final long delayMs(SortKey time) {
        return Math.max(time.resolutionMs(), config.getLong("timestamp.delay.interval.ms"));
    }

    /** Formats an instant as offsets store it. */
    String formatInstant(Instant time, SortKey key) {
        return key.jdbcType() == Types.TIMESTAMP_WITH_TIMEZONE
                ? time.toString()
                : time.atZone(config.zone()).toLocalDateTime().toString();
    }

    /** Returns a {@code LIMIT} clause, or an empty string if the database may not support one. */
    final String limit(int rows) {
        return supportsLimit ? " LIMIT " + rows : "";
    }

    /**
     * Returns the transactions that may hold the key of an uncommitted row, each with a description for the log. Called
     * in the transaction that has just queried the highest key.
     */
    Map<String, String> writers(Connection connection) throws SQLException {
        return delay.writers(System.nanoTime());
    }

    /** Returns all open transactions, with the same ids as {@link #writers}. */
    Map<String, String> running(Connection connection) throws SQLException {
        return delay.running(System.nanoTime());
    }
}
