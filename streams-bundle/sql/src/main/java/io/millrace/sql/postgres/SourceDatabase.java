package io.millrace.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.database.postgres.PostgresServer;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.TableName;
import io.millrace.sql.format.ConnectTypes;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private static final int MIN_VERSION = 14;

    private static final int MAX_DIGITS = 1000;

    /** By default a snapshot buffers some 20,000 rows, which leave views no room on a smaller heap. */
    private static final long SMALL_HEAP_BYTES = 400L << 20;

    /** Types whose values the connector writes in their text form. */
    private static final Set<String> AS_TEXT =
            Set.of("bpchar", "citext", "inet", "cidr", "macaddr", "macaddr8", "xml", "ltree");

    public record Table(
            long oid,
            String schema,
            String name,
            List<Column> columns,
            List<Column> key,
            Map<String, String> encodings) {}

    /**
     * Returns the tables that can be followed exactly.
     *
     * @param wanted  names, with their schema unless it is public; empty for all
     * @param notices is told what is left out
     */
    public List<Table> tables(Set<String> wanted, Consumer<String> notices) {
        return database.use(sql -> {
            if (PostgresServer.read(sql).version() < MIN_VERSION) {
                throw SqlException.unsupported("a source on a server older than PostgreSQL 14");
            }
            Set<String> missing = new TreeSet<>(wanted);
            List<Table> tables = new ArrayList<>();
            PostgresTables all = PostgresTables.of(sql);
            for (PostgresTable found : all.all().values()) {
                TableName id = found.name();
                if (found.partition()
                        || id.name().equals("millrace_offsets")
                        || id.schema().equals("millrace_copy")) {
                    continue;
                }
                String name = new RelationName(id.schema(), id.name()).toString();
                boolean named = missing.removeAll(List.of(name, id.toString()));
                if (!named && !wanted.isEmpty()) {
                    continue;
                }
                Table table = obstacle(found, all) != null ? null : table(found, notices);
                String obstacle = Objects.requireNonNullElse(
                        obstacle(found, all), "its primary key has a column that is left out");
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

    private static String obstacle(PostgresTable table, PostgresTables all) {
        Optional<String> virtual = all.leaves(table).stream()
                .flatMap(leaf -> leaf.virtualIdentityProblem().stream())
                .findFirst();
        if (!table.logged()) {
            return "it is not logged";
        } else if (table.primaryKey().isEmpty()) {
            return "it has no primary key";
        } else if (table.hasDeferrableKey()) {
            return "its primary key is deferrable";
        } else if (table.replicaIdentity() != 'd' && !table.hasFullIdentity()) {
            return "its replica identity is neither DEFAULT nor FULL";
        } else if (virtual.isPresent()) {
            return virtual.get();
        } else if (table.inherited()) {
            return "other tables inherit from it";
        }
        return table.access().readable() && table.access().owned() ? null : "the user does not own it";
    }

    static Table table(PostgresTable found, Consumer<String> notices) {
        Table table = new Table(
                found.oid(),
                found.name().schema(),
                found.name().name(),
                new ArrayList<>(),
                new ArrayList<>(),
                new TreeMap<>());
        for (PostgresTable.Column column : found.columns()) {
            String name = column.name();
            // A domain of a domain is not supported.
            PostgresTable.Type base = column.domains() > 1 ? column.type() : column.base();
            boolean isKey = found.primaryKey().contains(name);
            boolean asText = base.enumerated() || AS_TEXT.contains(base.name());
            Optional<SqlType> type = asText
                    ? Optional.of(SqlType.TEXT)
                    : SqlType.ofOid(base.oid())
                            .filter(SourceDatabase::isCaptured)
                            .map(known -> withModifier(known, base.modifier()));
            String label =
                    "column " + table.name + "." + name + " (" + column.type().sql() + ")";
            if (type.isEmpty()
                    || !column.generated().isEmpty()
                    || column.dimensions() > 1
                    || RecordField.named(name) != null) {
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
                    || base.name().equals("bpchar")) {
                table.encodings.put(name, asText ? ConnectTypes.PADDED : ConnectTypes.JSON);
            }
            table.columns.add(new Column(name, type.get(), !column.notNull(), false, null));
            if (isKey) {
                table.key.add(table.columns.getLast());
            }
        }
        return table;
    }

    /** Millrace has neither the fields of an interval nor a negative scale. The values are the same without them. */
    private static SqlType withModifier(SqlType type, int modifier) {
        SqlType modified = type.withModifier(modifier);
        if (modified.scale() > MAX_DIGITS) {
            return new SqlType(type.kind(), type.array(), MAX_DIGITS, 0);
        }
        return type.is(SqlType.Kind.INTERVAL) ? type : modified;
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
        config.put(
                Database.TABLE_OIDS,
                tables.stream()
                        .map(table -> topic(topicPrefix, table.schema, table.name) + ":" + table.oid)
                        .collect(Collectors.joining(",")));
        if (Runtime.getRuntime().maxMemory() < SMALL_HEAP_BYTES) {
            config.putAll(Map.of("snapshot.fetch.size", "1024", "max.queue.size", "1024", "max.batch.size", "512"));
        }
        return config;
    }

    public static String topic(String prefix, String schema, String table) {
        return prefix + "." + Topics.escape(schema) + "." + Topics.escape(table);
    }

    /** The topic that receives the markers. */
    public static String markerTopic(String topicPrefix) {
        return topicPrefix + ".message";
    }

    /** Writes a marker to the WAL. It reaches the marker topic after all transactions that have committed before it. */
    public void writeMarker(String token) {
        database.use(sql -> sql.text("SELECT pg_logical_emit_message(true, ?::text, ?::text)", FLUSH_PREFIX, token));
    }

    public static boolean isMarker(Record record, String token) {
        return record.hasValue()
                && new String(RecordField.bytes(record.value()), UTF_8)
                        .contains(Base64.getEncoder().encodeToString(token.getBytes(UTF_8)));
    }
}
