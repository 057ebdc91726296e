package io.millrace.jdbc.sink;

import io.millrace.jdbc.sink.BatchRowWriter.Command;
import io.millrace.jdbc.sink.SinkConfig.InsertMode;
import io.millrace.jdbc.type.ColumnValue;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;

/** Any database, in standard SQL. An upsert is an update followed by an insert of the unmatched rows. */
class StandardDialect implements Dialect {

    private static final Pattern ALREADY_EXISTS = Pattern.compile(
            "already exists|duplicate column|already an object named|name is already used", Pattern.CASE_INSENSITIVE);
    private static final Pattern PLAIN = Pattern.compile("[a-z][a-z0-9_]*");

    private final StandardTypes types;
    private final boolean upperCaseIdentifiers;
    private final ZoneId zone;

    /** @param zone the time zone assumed for values without one */
    StandardDialect(Connection connection, ZoneId zone) throws SQLException {
        this(connection, zone, StandardTypes.of(connection));
    }

    StandardDialect(Connection connection, ZoneId zone, StandardTypes types) throws SQLException {
        this.types = types;
        this.upperCaseIdentifiers = connection.getMetaData().storesUpperCaseIdentifiers();
        this.zone = zone;
    }

    @Override
    public final Table find(Connection connection, TableName name) throws SQLException {
        return new StandardCatalog(connection, this).find(name);
    }

    @Override
    public boolean hasSchema(Connection connection, String schema) throws SQLException {
        DatabaseMetaData metadata = connection.getMetaData();
        try (ResultSet row = schemasAreCatalogs() ? metadata.getCatalogs() : metadata.getSchemas()) {
            while (row.next()) {
                if (schema.equalsIgnoreCase(row.getString(1))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the qualifier of a table name is a JDBC catalog rather than a schema. */
    boolean schemasAreCatalogs() {
        return false;
    }

    /** Whether dates and times are bound as strings. */
    boolean bindsTimesAsStrings() {
        return false;
    }

    /** Whether triggers observe each written row; true if that is unknown. */
    boolean mayHaveTriggers(Connection connection, String schema, String table) throws SQLException {
        return true;
    }

    /** Returns the PostgreSQL type that accepts the same values as the column. */
    String typeOf(int jdbcType, String name, int size) {
        return types.typeOf(jdbcType, name.toLowerCase(Locale.ROOT), size);
    }

    /** Upper-cases plain names if the database does so for unquoted ones, so that users need not quote them. */
    @Override
    public final String nameFor(String identifier) {
        return upperCaseIdentifiers && PLAIN.matcher(identifier).matches()
                ? identifier.toUpperCase(Locale.ROOT)
                : identifier;
    }

    @Override
    public String declaredType(String type, Schema schema, int keys) {
        return types.declaredType(type, schema, keys);
    }

    @Override
    public String createTable(TableName name, Map<String, String> columns, List<String> key) {
        String declarations = columns.entrySet().stream()
                .map(column -> TableName.quote(column.getKey()) + " " + column.getValue()
                        + (key.contains(column.getKey()) ? " NOT NULL" : ""))
                .collect(Collectors.joining(", "));
        return "CREATE TABLE " + (name.schema() == null ? "" : TableName.quote(nameFor(name.schema())) + ".")
                + TableName.quote(nameFor(name.table())) + " (" + declarations
                + (key.isEmpty() ? "" : ", PRIMARY KEY (" + TableName.quote(key) + ")") + ")";
    }

    @Override
    public List<String> addColumns(Table table, Map<String, String> columns) {
        return columns.entrySet().stream()
                .map(column -> "ALTER TABLE " + table.name() + " ADD " + TableName.quote(column.getKey()) + " "
                        + column.getValue())
                .toList();
    }

    @Override
    public final RowWriter writer(Shape shape) {
        List<ColumnValue> values = shape.types().stream()
                .map(type -> new ColumnValue(type, bindsTimesAsStrings(), zone))
                .toList();
        if (shape.writesNothing()) {
            return new BatchRowWriter(shape, values, null, null);
        }
        if (shape.deletes()) {
            return new BatchRowWriter(
                    shape,
                    values,
                    command(shape, "DELETE FROM " + shape.table().name() + where(shape), shape.key()),
                    null);
        }
        if (shape.mode() == InsertMode.INSERT) {
            return new BatchRowWriter(shape, values, insert(shape), null);
        }
        if (shape.mode() == InsertMode.UPSERT) {
            String upsert = shape.updatesFirst() ? null : upsert(shape);
            return upsert == null
                    ? new BatchRowWriter(shape, values, update(shape), insert(shape))
                    : new BatchRowWriter(shape, values, command(shape, upsert, shape.columns()), null);
        }
        return new BatchRowWriter(shape, values, update(shape), null);
    }

    /** @return a single upsert statement with a parameter per column; null if none is correct for the table */
    String upsert(Shape shape) {
        return null;
    }

    /** Returns the SQL placeholder for a value of this type. */
    String parameter(String type) {
        return "?";
    }

    final String insert(Shape shape, String verb) {
        return verb + " INTO " + shape.table().name() + " (" + TableName.quote(shape.columns()) + ")";
    }

    final String parameters(Shape shape) {
        return shape.types().stream().map(this::parameter).collect(Collectors.joining(", ", " VALUES (", ")"));
    }

    private Command insert(Shape shape) {
        return command(shape, insert(shape, "INSERT") + parameters(shape), shape.columns());
    }

    private Command update(Shape shape) {
        // With only key columns, a no-op update still reveals whether the row exists.
        List<String> changed = shape.updatedColumns().isEmpty() ? shape.key().subList(0, 1) : shape.updatedColumns();
        String assigned = changed.stream()
                .map(column -> TableName.quote(column) + " = "
                        + parameter(shape.table().columns().get(column)))
                .collect(Collectors.joining(", "));
        return command(
                shape,
                "UPDATE " + shape.table().name() + " SET " + assigned + where(shape),
                Stream.concat(changed.stream(), shape.key().stream()).toList());
    }

    private static String where(Shape shape) {
        return shape.key().stream()
                .map(column -> TableName.quote(column) + " = ?")
                .collect(Collectors.joining(" AND ", " WHERE ", ""));
    }

    /** Adapts a statement with ANSI-quoted names to the driver. */
    String forDriver(String sql) {
        return sql;
    }

    private Command command(Shape shape, String sql, List<String> columns) {
        return new Command(
                forDriver(sql),
                columns.stream().mapToInt(shape.columns()::indexOf).toArray());
    }

    @Override
    public Fault classify(SQLException e) {
        return Fault.of(e.getSQLState(), null);
    }

    @Override
    public Fault classifyDdl(SQLException e) {
        return Fault.ofDefinition(e.getSQLState());
    }

    @Override
    public final boolean isAlreadyExists(SQLException e) {
        return e.getMessage() != null && ALREADY_EXISTS.matcher(e.getMessage()).find();
    }
}
