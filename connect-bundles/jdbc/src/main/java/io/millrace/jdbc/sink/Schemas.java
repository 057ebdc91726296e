package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;

/** Creates and evolves tables to fit records, if the settings allow it. */
final class Schemas {

    private final Dialect dialect;
    private final boolean wholeRows;
    private final Unavailable unavailable;

    /** @param wholeRows whether rows are inserted with all the fields of their records */
    Schemas(Dialect dialect, boolean wholeRows, Unavailable unavailable) {
        this.dialect = dialect;
        this.wholeRows = wholeRows;
        this.unavailable = unavailable;
    }

    /** Creates the table for one topic's rows, with a column for every field whose type is known. */
    void create(Connection connection, TableName name, List<Row> rows) throws SQLException {
        List<String> key = rows.getFirst().key().keySet().stream().map(dialect::named).toList();
        execute(connection, dialect.create(name, missing(rows, column -> false, key), key));
    }

    boolean lacks(Table table, List<Row> rows) {
        return !missing(rows, column -> table.column(column) != null, List.of()).isEmpty() || !narrow(table, rows).isEmpty() || !abandoned(table, rows).isEmpty();
    }

    /**
     * Returns the NOT NULL columns that the source has dropped or renamed. CDC rows no longer have them, so no insert
     * could succeed. Tables with triggers are exempt, because a trigger might fill them.
     */
    private Set<String> abandoned(Table table, List<Row> rows) {
        Set<String> abandoned = new LinkedHashSet<>();
        Set<String> required = table.rules().required();
        if (!wholeRows || table.rules().watched()) {
            return abandoned;
        }
        for (Row row : rows) {
            if (row.origin() == Row.Origin.CAPTURED && !row.columns().keySet().containsAll(required)) {
                Set<String> absent = new HashSet<>(required);
                row.columns().keySet().forEach(field -> absent.remove(table.column(dialect.kept(field))));
                absent.removeIf(column -> table.rules().computed().contains(column)
                        || table.rules().unique().size() == 1 && table.rules().unique().getFirst() != null && table.rules().unique().getFirst().contains(column));
                abandoned.addAll(absent);
            }
        }
        return abandoned;
    }

    /** Returns the wider type for each column that is too narrow for some of the rows. */
    private Map<String, String> narrow(Table table, List<Row> rows) {
        Map<String, String> wider = new LinkedHashMap<>();
        for (Map.Entry<String, Limit> limit : table.limits().entrySet()) {
            Limit now = limit.getValue();
            for (Row row : rows) {
                Object value = row.columns().get(limit.getKey());
                String type = now == null ? null : now.wider(value);
                if (type == null && now != null && value instanceof String text && row.origin() == Row.Origin.CAPTURED && !unavailable.is(text)) {
                    type = now.retyped(text);
                }
                if (type != null) {
                    wider.put(limit.getKey(), type);
                    now = Limit.of(type);
                }
            }
        }
        return wider;
    }

    /** Adds missing columns, widens narrow ones and makes dropped ones nullable. Returns whether any needed it. */
    boolean evolve(Connection connection, Table table, List<Row> rows) throws SQLException {
        Map<String, String> columns = missing(rows, column -> table.column(column) != null, List.of());
        if (!columns.isEmpty()) {
            for (String statement : dialect.add(table, columns)) {
                execute(connection, statement);
            }
        }
        Map<String, String> wider = narrow(table, rows);
        if (!wider.isEmpty()) {
            for (String statement : dialect.widen(table, wider)) {
                execute(connection, statement);
            }
        }
        boolean relaxed = false;
        for (String column : abandoned(table, rows)) {
            String statement = dialect.allowNull(connection, table, column);
            if (statement != null) {
                execute(connection, statement);
                relaxed = true;
            }
        }
        return !columns.isEmpty() || !wider.isEmpty() || relaxed;
    }

    /**
     * Returns the declared types of the missing columns by name. A column with only nulls and no schema has no known
     * type yet and is added later.
     */
    private Map<String, String> missing(List<Row> rows, Predicate<String> there, List<String> key) {
        Map<String, String> columns = new LinkedHashMap<>();
        Set<String> known = new HashSet<>();
        for (Row row : rows) {
            for (String field : row.columns().keySet()) {
                if (known.contains(field)) {
                    continue;
                }
                if (there.test(dialect.kept(field)) || !dialect.allows(dialect.kept(field))) {
                    known.add(field);
                    continue;
                }
                Schema schema = schema(row, field);
                String type = schema == null ? typeOf(row.columns().get(field)) : typeOf(schema);
                if (type != null) {
                    known.add(field);
                    String column = dialect.named(field);
                    columns.putIfAbsent(column, dialect.declared(type, schema, key.contains(column) ? key.size() : 0));
                }
            }
        }
        return columns;
    }

    private static void execute(Connection connection, String statement) throws SQLException {
        try (Statement executed = connection.createStatement()) {
            executed.execute(statement);
        }
    }

    private static Schema schema(Row row, String field) {
        for (Schema schema : new Schema[] {row.record().valueSchema(), row.record().keySchema()}) {
            if (schema != null && schema.type() == Schema.Type.STRUCT && schema.field(field) != null) {
                return schema.field(field).schema();
            }
        }
        return null;
    }

    /** @return null if the type cannot be inferred from the value */
    private static String typeOf(Object value) {
        return switch (value) {
            case Boolean _ -> "boolean";
            case Integer _, Long _, Short _, Byte _ -> "bigint";
            case java.math.BigDecimal _ -> "numeric";
            case Number _ -> "double precision";
            case java.time.Instant _ -> "timestamptz";
            case java.time.LocalDate _ -> "date";
            case java.time.LocalTime _ -> "time";
            case byte[] _ -> "bytea";
            case java.util.Map<?, ?> _, List<?> _ -> "jsonb";
            case null -> null;
            default -> "text";
        };
    }

    private static String typeOf(Schema schema) {
        if (schema.name() != null) {
            switch (schema.name()) {
                case Decimal.LOGICAL_NAME, "io.debezium.data.VariableScaleDecimal":
                    return "numeric";
                case "org.apache.kafka.connect.data.Timestamp", "io.debezium.time.ZonedTimestamp", "io.debezium.time.Timestamp",
                        "io.debezium.time.MicroTimestamp", "io.debezium.time.NanoTimestamp":
                    return "timestamptz";
                case "org.apache.kafka.connect.data.Date", "io.debezium.time.Date":
                    return "date";
                case "org.apache.kafka.connect.data.Time", "io.debezium.time.Time", "io.debezium.time.MicroTime", "io.debezium.time.NanoTime":
                    return "time";
                case "io.debezium.data.Json":
                    return "jsonb";
                case "io.debezium.data.Uuid":
                    return "uuid";
                case "io.debezium.data.Bits":
                    return "bit varying";
                case "io.debezium.time.Interval", "io.debezium.time.MicroDuration", "io.debezium.time.NanoDuration":
                    return "interval";
                case "io.millrace.data.Hex":
                    return "bytea";
                default:
                    break;
            }
        }
        return switch (schema.type()) {
            case INT8, INT16 -> "smallint";
            case INT32 -> "integer";
            case INT64 -> "bigint";
            case FLOAT32 -> "real";
            case FLOAT64 -> "double precision";
            case BOOLEAN -> "boolean";
            case STRING -> "text";
            case BYTES -> "bytea";
            case ARRAY, MAP, STRUCT -> "jsonb";
        };
    }
}
