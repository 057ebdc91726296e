package io.millrace.sql.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The table that a sink writes, and the JDBC connector that fills it. */
public record SinkDatabase(Database database, String schema, String table) {

    /** @param name may have a schema */
    public static SinkDatabase of(Database database, String name) {
        int dot = name.indexOf('.');
        if (name.contains("${") || name.indexOf('.', dot + 1) >= 0) {
            throw SqlState.INVALID_NAME.error("\"" + name + "\" cannot be the table of a sink");
        }
        return new SinkDatabase(
                database,
                dot < 0 ? (database.isMysql() ? database.name() : RelationName.DEFAULT_SCHEMA) : name.substring(0, dot),
                name.substring(dot + 1));
    }

    String quoted() {
        return quote(schema) + "." + quote(table);
    }

    private String quote(String name) {
        return database.isMysql() ? Engine.MYSQL.quote(name) : Identifiers.quote(name);
    }

    /** @param types by column */
    private record Existing(Map<String, String> types, Set<String> key) {}

    private Existing existing(Sql sql) throws SQLException {
        Existing found = new Existing(new HashMap<>(), new HashSet<>());
        if (database.isMysql()) {
            sql.each(
                    "SELECT column_name, column_type, column_key FROM information_schema.columns WHERE table_schema = ? AND table_name = ?",
                    row -> {
                        found.types.put(row.getString(1), row.getString(2).replaceFirst("int\\(\\d+\\)", "int"));
                        if (row.getString(3).equals("PRI")) {
                            found.key.add(row.getString(1));
                        }
                    },
                    schema,
                    table);
        } else {
            PostgresTables.named(sql, quoted()).ifPresent(described -> {
                described
                        .columns()
                        .forEach(column ->
                                found.types.put(column.name(), column.type().sql()));
                found.key.addAll(described.primaryKey());
            });
        }
        return found;
    }

    /** Returns the type of each column of the table, in their order. */
    private Map<String, String> declarations(Sql sql, RowFormat format) throws SQLException {
        String collation =
                sql.connection().getMetaData().getDatabaseProductVersion().contains("MariaDB")
                        ? "utf8mb4_nopad_bin"
                        : "utf8mb4_0900_bin";
        List<String> key = format.isKeyed() ? keyNames(format) : List.of();
        Map<String, String> types = new LinkedHashMap<>();
        for (Column column : format.isKeyed() && !format.isKeyedByColumns()
                ? Exprs.concat(format.columns(), List.of(new Column(RowFormat.ROW_ID, SqlType.TEXT)))
                : format.columns()) {
            if (types.put(
                            column.name(),
                            database.isMysql()
                                    ? MysqlTypes.declaration(
                                            column.type(), key.contains(column.name()) ? key.size() : 0, collation)
                                    : column.type().sqlName())
                    != null) {
                throw SqlState.DUPLICATE_COLUMN.error("the sink needs the column " + column.name() + " for its key");
            }
        }
        return types;
    }

    /** Returns the format that the table needs, if it exists, and otherwise the planned one. */
    public RowFormat fit(RowFormat planned, Consumer<String> notices) {
        return database.use(sql -> {
            Existing existing = existing(sql);
            if (existing.types.isEmpty()) {
                return planned;
            }

            Set<String> key = existing.key;
            for (Column column : planned.columns()) {
                if (!existing.types.containsKey(column.name())) {
                    throw SqlState.UNDEFINED_COLUMN.error("table " + quoted() + " of database " + database
                            + " has no column \"" + column.name() + "\"");
                }
            }
            boolean surrogate = key.equals(Set.of(RowFormat.ROW_ID));
            RowFormat format = new RowFormat(
                    planned.topic(), planned.columns(), planned.key(), planned.appendOnly(), surrogate, true);
            if (format.isKeyed() && !key.equals(Set.copyOf(keyNames(format)))) {
                throw SqlState.INVALID_TABLE_DEFINITION.error(
                        "table " + quoted() + " of database " + database + " needs the primary key ("
                                + String.join(", ", keyNames(planned)) + "); or drop it, and the sink creates it");
            }
            if (format.isKeyed()
                    && format.isKeyedByColumns()
                    && format.keyColumns().stream().anyMatch(Column::nullable)) {
                notices.accept(
                        "the view's key may be NULL, which the primary key of table " + quoted() + " would refuse");
            }
            if (sql.isTrue("SELECT true FROM " + quoted() + " LIMIT 1")) {
                notices.accept("table " + quoted() + " is not empty; its rows stay unless the sink replaces them");
            }
            return format;
        });
    }

    private static List<String> keyNames(RowFormat format) {
        return format.isKeyedByColumns() ? Exprs.map(format.keyColumns(), Column::name) : List.of(RowFormat.ROW_ID);
    }

    /** Returns the table that a connector of {@link #connectorConfig} writes. */
    public static SinkDatabase ofConnector(JsonNode config, UnaryOperator<String> variables) {
        return of(
                config.has("connection.user")
                        ? new Database(
                                variables.apply(config.path("connection.url").asText()),
                                variables.apply(config.path("connection.user").asText()),
                                variables.apply(
                                        config.path("connection.password").asText()))
                        : Database.parse(
                                variables.apply(config.path("connection.url").asText())),
                config.path("table.name.format").asText());
    }

    /** @return null if the table does not exist */
    public String oid() {
        return database.use(this::oid);
    }

    private String oid(Sql sql) throws SQLException {
        if (database.isMysql()) {
            // The connector notices a replaced table by its number of rows.
            return existing(sql).types.isEmpty() ? null : "0";
        }
        return sql.text("SELECT to_regclass(?)::oid", quoted());
    }

    /** Returns a column of the format that the table lacks. */
    public Optional<String> missingColumn(RowFormat format) {
        Map<String, String> present = database.use(this::existing).types;
        return format.columns().stream()
                .map(Column::name)
                .filter(name -> !present.containsKey(name))
                .findFirst();
    }

    /** Creates the table unless it exists, and returns its OID. */
    public String createTable(RowFormat format) {
        return database.use(sql -> {
            List<String> parts = new ArrayList<>();
            declarations(sql, format).forEach((name, type) -> parts.add(quote(name) + " " + type));
            if (format.isKeyed()) {
                parts.add("PRIMARY KEY (" + String.join(", ", Exprs.map(keyNames(format), this::quote)) + ")");
            }
            // IF NOT EXISTS would need the privilege to create tables even if it exists.
            if (oid(sql) == null) {
                sql.execute("CREATE TABLE " + quoted() + " (" + String.join(", ", parts) + ")");
            }
            return oid(sql);
        });
    }

    /** Gives the new type to each column that has the old one. */
    public void widen(RowFormat old, RowFormat now) {
        database.use(sql -> {
            sql.execute(database.isMysql() ? "SET lock_wait_timeout = 5" : "SET lock_timeout = '5s'");
            Map<String, String> present = existing(sql).types;
            Map<String, String> before = declarations(sql, old);
            for (Map.Entry<String, String> column : declarations(sql, now).entrySet()) {
                String type = before.get(column.getKey());
                if (type.equals(present.get(column.getKey())) && !type.equals(column.getValue())) {
                    sql.execute("ALTER TABLE " + quoted()
                            + (database.isMysql() ? " MODIFY %s " : " ALTER %s TYPE ").formatted(quote(column.getKey()))
                            + column.getValue());
                }
            }
            return null;
        });
    }

    public Map<String, String> connectorConfig(RowFormat format) {
        Map<String, String> config = jsonConverters();
        config.putAll(Map.of(
                "connector.class",
                "io.millrace.jdbc.JdbcSinkConnector",
                "topics",
                format.topic(),
                "connection.url",
                database.jdbcUrl(),
                "connection.user",
                database.user(),
                "table.name.format",
                schema + "." + table,
                "consumer.override.isolation.level",
                "read_committed"));
        if (!database.password().isEmpty()) {
            config.put("connection.password", database.password());
        }
        config.putAll(
                format.isKeyed()
                        ? Map.of("insert.mode", "upsert", "pk.mode", "record_key", "delete.enabled", "true")
                        : Map.of("delivery", "exactly-once"));
        return config;
    }

    public static Map<String, String> jsonConverters() {
        Map<String, String> config = new HashMap<>();
        for (String part : List.of("key", "value")) {
            config.put(part + ".converter", "org.apache.kafka.connect.json.JsonConverter");
            config.put(part + ".converter.schemas.enable", "false");
        }
        return config;
    }
}
