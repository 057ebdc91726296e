package io.millrace.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.format.ConnectTypes;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.Record;

/** The tables of a database as relations, and the CDC connector that fills their topics. */
public record SourceDatabase(Database database) {

    private static final String FLUSH_PREFIX = "millrace-flush";

    /** The first version whose pgoutput passes on logical decoding messages. */
    private static final int MIN_VERSION = 140000;

    /** By default a snapshot buffers some 20,000 rows, which leave views no room on a smaller heap. */
    private static final long SMALL_HEAP_BYTES = 400L << 20;

    /** Types whose values the connector writes in their text form. */
    private static final Set<String> AS_TEXT =
            Set.of("bpchar", "citext", "inet", "cidr", "macaddr", "macaddr8", "xml", "ltree");

    private static final String TABLES = """
        SELECT c.oid, nspname, relname,
          CASE WHEN relpersistence <> 'p' THEN 'it is not logged'
            WHEN k.oid IS NULL THEN 'it has no primary key'
            WHEN condeferrable THEN 'its primary key is deferrable'
            WHEN relreplident NOT IN ('d', 'f') THEN 'its replica identity is neither DEFAULT nor FULL'
            WHEN relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid) THEN 'other tables inherit from it'
            WHEN NOT has_table_privilege(c.oid, 'SELECT') OR NOT pg_has_role(relowner, 'USAGE') THEN 'the user does not own it'
          END
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
          LEFT JOIN pg_constraint k ON conrelid = c.oid AND contype = 'p'
        WHERE relkind IN ('r', 'p') AND NOT relispartition AND relname <> 'millrace_offsets'
          AND nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'millrace_copy')
        ORDER BY 2, 3\
        """;

    private static final String COLUMNS = """
        SELECT attname, t.oid, t.typname, t.typtype = 'e', greatest(atttypmod, d.typtypmod), attnotnull, attnum = ANY (conkey),
          attgenerated <> '' OR attndims > 1, format_type(atttypid, atttypmod)
        FROM pg_attribute JOIN pg_type d ON d.oid = atttypid
          JOIN pg_type t ON t.oid = CASE d.typtype WHEN 'd' THEN d.typbasetype ELSE d.oid END
          JOIN pg_constraint ON conrelid = attrelid AND contype = 'p'
        WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum\
        """;

    public record Table(
            String schema, String name, List<Column> columns, List<Column> key, Map<String, String> encodings) {}

    /**
     * Returns the tables that can be followed exactly.
     *
     * @param wanted  names, with their schema unless it is public; empty for all
     * @param notices is told what is left out
     */
    public List<Table> tables(Set<String> wanted, Consumer<String> notices) {
        return database.use(connection -> {
            if (Integer.parseInt(Database.query(connection, "SHOW server_version_num")
                            .getFirst()
                            .getFirst())
                    < MIN_VERSION) {
                throw SqlException.unsupported("a source on a server older than PostgreSQL 14");
            }
            Set<String> missing = new TreeSet<>(wanted);
            List<Table> tables = new ArrayList<>();
            for (List<String> row : Database.query(connection, TABLES)) {
                String name = new RelationName(row.get(1), row.get(2)).toString();
                boolean named = missing.removeAll(List.of(name, row.get(1) + "." + row.get(2)));
                if (!named && !wanted.isEmpty()) {
                    continue;
                }
                Table table = row.get(3) != null ? null : table(connection, row, notices);
                String obstacle = row.get(3) != null ? row.get(3) : "its primary key has a column that is left out";
                if (table != null) {
                    tables.add(table);
                } else if (named) {
                    throw SqlState.FEATURE_NOT_SUPPORTED.error(
                            "table " + name + " cannot be a source, because " + obstacle);
                } else {
                    notices.accept("table " + name + " is left out, because " + obstacle);
                }
            }
            if (!missing.isEmpty() || tables.isEmpty()) {
                throw SqlState.UNDEFINED_TABLE.error("database " + database + " has no "
                        + (missing.isEmpty() ? "table with a primary key" : "table " + String.join(", ", missing)));
            }
            return tables;
        });
    }

    private static Table table(Connection connection, List<String> found, Consumer<String> notices)
            throws SQLException {
        Table table = new Table(found.get(1), found.get(2), new ArrayList<>(), new ArrayList<>(), new TreeMap<>());
        for (List<String> row : Database.query(connection, COLUMNS, found.get(0))) {
            String name = row.get(0);
            boolean isKey = row.get(6).equals("t");
            boolean asText = row.get(3).equals("t") || AS_TEXT.contains(row.get(2));
            Optional<SqlType> type = asText
                    ? Optional.of(SqlType.TEXT)
                    : SqlType.ofOid(Long.parseLong(row.get(1)))
                            .filter(SourceDatabase::isCaptured)
                            .map(known -> known.is(SqlType.Kind.INTERVAL)
                                    ? known
                                    : known.withModifier(Integer.parseInt(row.get(4))));
            String label = "column " + table.name + "." + name + " (" + row.get(8) + ")";
            if (type.isEmpty() || row.get(7).equals("t") || RecordField.named(name) != null) {
                notices.accept(label + " is left out, because "
                        + (type.isEmpty()
                                ? "its type is not supported"
                                : "it is generated, has several dimensions or has a reserved name"));
                if (isKey) {
                    return null;
                }
                continue;
            }
            if (asText) {
                notices.accept(label + " is read as text");
            }
            if (!type.get().isComparable()
                    || type.get().kind() == SqlType.Kind.JSONB
                    || row.get(2).equals("bpchar")) {
                table.encodings.put(name, asText ? ConnectTypes.PADDED : ConnectTypes.JSON);
            }
            table.columns.add(new Column(name, type.get(), row.get(5).equals("f"), false, null));
            if (isKey) {
                table.key.add(table.columns.getLast());
            }
        }
        return table;
    }

    private static boolean isCaptured(SqlType type) {
        return !type.element().isNamedOid()
                && !Set.of(SqlType.Kind.RECORD, SqlType.Kind.UNKNOWN, SqlType.Kind.CHAR, SqlType.Kind.NAME)
                        .contains(type.kind());
    }

    public static Map<String, String> connectorConfig(String url, String topicPrefix, List<Table> tables) {
        Map<String, String> config = SinkDatabase.jsonConverters();
        config.putAll(Map.of(
                "connector.class",
                "io.millrace.cdc.CdcSourceConnector",
                "database.url",
                url,
                "topic.prefix",
                topicPrefix,
                "topic.name.escape",
                "true",
                "tables",
                tables.stream()
                        .map(table -> Identifiers.quote(table.schema) + "." + Identifiers.quote(table.name))
                        .collect(Collectors.joining(",")),
                "skipped.operations",
                "none",
                "tombstones.on.delete",
                "false",
                "message.prefix.include.list",
                FLUSH_PREFIX));
        if (Runtime.getRuntime().maxMemory() < SMALL_HEAP_BYTES) {
            config.putAll(Map.of("snapshot.fetch.size", "1024", "max.queue.size", "1024", "max.batch.size", "512"));
        }
        return config;
    }

    /** The topic that receives the markers. */
    public static String markerTopic(String topicPrefix) {
        return topicPrefix + ".message";
    }

    /** Writes a marker to the WAL. It reaches the marker topic after all transactions that have committed before it. */
    public void writeMarker(String token) {
        database.use(connection -> Database.query(
                connection, "SELECT pg_logical_emit_message(true, ?::text, ?::text)", FLUSH_PREFIX, token));
    }

    public static boolean isMarker(Record record, String token) {
        return record.hasValue()
                && new String(RecordField.bytes(record.value()), UTF_8)
                        .contains(Base64.getEncoder().encodeToString(token.getBytes(UTF_8)));
    }
}
