package io.millrace.sql.postgres;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Sql;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The table that a sink writes, and the JDBC connector that fills it. */
public record SinkDatabase(Database database, String schema, String table) {

    /** @param name may have a schema */
    public static SinkDatabase of(Database database, String name) {
        int dot = name.indexOf('.');
        if (name.contains("${") || name.indexOf('.', dot + 1) >= 0) {
            throw SqlState.INVALID_NAME.error("\"" + name + "\" cannot be the table of a sink");
        }
        return new SinkDatabase(
                database, dot < 0 ? RelationName.DEFAULT_SCHEMA : name.substring(0, dot), name.substring(dot + 1));
    }

    private String quoted() {
        return Identifiers.quote(schema) + "." + Identifiers.quote(table);
    }

    /** Returns the format that the table needs, if it exists, and otherwise the planned one. */
    public RowFormat fit(RowFormat planned, Consumer<String> notices) {
        return database.use(sql -> {
            PostgresTable existing = PostgresTables.named(sql, quoted()).orElse(null);
            if (existing == null) {
                return planned;
            }
            List<String> names = existing.columnNames(_ -> true);
            Set<String> key = Set.copyOf(existing.primaryKey());
            for (Column column : planned.columns()) {
                if (!names.contains(column.name())) {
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
    public static SinkDatabase ofConnector(JsonNode config) {
        return of(
                new Database(
                        config.path("connection.url").asText(),
                        config.path("connection.user").asText(),
                        config.path("connection.password").asText()),
                config.path("table.name.format").asText());
    }

    /** @return null if the table does not exist */
    public String oid() {
        return database.use(this::oid);
    }

    private String oid(Sql sql) throws SQLException {
        return sql.text("SELECT to_regclass(?)::oid", quoted());
    }

    /** Creates the table unless it exists, and returns its OID. */
    public String createTable(RowFormat format) {
        List<String> parts = Exprs.map(
                format.columns(),
                column -> Identifiers.quote(column.name()) + " " + column.type().sqlName());
        if (format.isKeyed() && !format.isKeyedByColumns()) {
            parts.add(RowFormat.ROW_ID + " text");
        }
        if (format.isKeyed()) {
            parts.add("PRIMARY KEY (" + String.join(", ", Exprs.map(keyNames(format), Identifiers::quote)) + ")");
        }
        return database.use(sql -> {
            // IF NOT EXISTS would need the privilege to create tables even if it exists.
            if (oid(sql) == null) {
                sql.execute("CREATE TABLE " + quoted() + " (" + String.join(", ", parts) + ")");
            }
            return oid(sql);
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

    static Map<String, String> jsonConverters() {
        Map<String, String> config = new HashMap<>();
        for (String part : List.of("key", "value")) {
            config.put(part + ".converter", "org.apache.kafka.connect.json.JsonConverter");
            config.put(part + ".converter.schemas.enable", "false");
        }
        return config;
    }
}
