package io.millrace.sql.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.database.event.ColumnHeader;
import io.millrace.database.postgres.AttachedPartition;
import io.millrace.database.postgres.PostgresServer;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;

/** The PostgreSQL database of a source. */
public final class SourceDatabase implements SourceServer {

    private static final String FLUSH_PREFIX = "millrace-flush";
    /** The first version whose pgoutput passes on logical decoding messages. */
    private static final int MIN_VERSION = 14;

    private static final String FINGERPRINT = """
        SELECT md5(concat((SELECT sum(xmin::text::bigint) FROM pg_enum), string_agg(concat_ws(' ', c.oid, c.xmin, relnamespace::regnamespace,
          (SELECT sum(a.xmin::text::bigint) FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0),
          (SELECT indexrelid FROM pg_index WHERE indrelid = c.oid AND indisprimary),
          (SELECT sum(inhrelid::bigint) FROM pg_inherits WHERE inhparent = c.oid)), ',' ORDER BY c.oid)))
        FROM pg_class c WHERE c.oid = ANY (?::oid[]) OR relname = ANY (?::name[]) OR (relkind = 'p' AND relispartition)\
        """;

    private static final String BLOCKING_LOCK = """
        SELECT format('a lock on table %s, behind the database''s processes %s', relation::regclass, pg_blocking_pids(pid))
        FROM pg_locks JOIN pg_stat_activity USING (pid)
        WHERE usename = session_user AND datname = current_database() AND relation = ANY (?::oid[])
          AND mode IN ('AccessShareLock', 'ShareUpdateExclusiveLock') AND waitstart < now() - interval '5 s' LIMIT 1\
        """;

    private final Database.Link link;

    public SourceDatabase(Database database) {
        link = new Database.Link(database);
    }

    @Override
    public List<TableLayout> tables() {
        return link.use(sql -> {
            if (PostgresServer.read(sql).version() < MIN_VERSION) {
                throw SqlException.unsupported("a source on a server older than PostgreSQL 14");
            }
            sql.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
            PostgresLayouts catalog = new PostgresLayouts(sql);
            sql.execute("COMMIT");
            return catalog.layouts();
        });
    }

    @Override
    public String fingerprint(Collection<SourceTable> tables) {
        String[] names = tables.stream()
                .flatMap(table -> table.past().names().stream())
                .map(RelationName::name)
                .toArray(String[]::new);
        return link.use(sql -> sql.text(FINGERPRINT, oids(tables), names));
    }

    private static long[] oids(Collection<SourceTable> tables) {
        return tables.stream()
                .map(SourceTable::layout)
                .flatMap(table -> Stream.concat(Stream.of(table.id()), table.files().keySet().stream()))
                .mapToLong(Long::longValue)
                .toArray();
    }

    @Override
    public boolean hasIndexIdentity(long relation) {
        return link.use(sql ->
                sql.isTrue("SELECT EXISTS (SELECT FROM pg_class WHERE oid = ?::oid AND relreplident = 'i')", relation));
    }

    @Override
    public Optional<String> blockingLock(Collection<SourceTable> tables) {
        return link.use(sql -> sql.list(BLOCKING_LOCK, row -> row.getString(1), oids(tables))).stream()
                .findFirst();
    }

    @Override
    public boolean hasAttachedRows(TableLayout before, TableLayout now) {
        Set<Long> added = new HashSet<>(now.files().keySet());
        added.removeAll(before.files().keySet());
        return !added.isEmpty()
                && !now.files().containsKey(now.id())
                && link.use(sql -> {
                    PostgresTables all = PostgresTables.of(sql);
                    for (PostgresTable table : all.all().values()) {
                        if (added.contains(table.oid()) && AttachedPartition.hadRows(sql, table, all)) {
                            return true;
                        }
                    }
                    return false;
                });
    }

    /** The connector sees the commit of this message, but sends it to no topic. */
    @Override
    public long mark() {
        return emit("millrace", "");
    }

    @Override
    public long end() {
        return Long.parseLong(link.use(sql -> sql.text("SELECT pg_current_wal_lsn() - '0/0'")));
    }

    private long emit(String prefix, String text) {
        return Long.parseLong(link.use(
                sql -> sql.text("SELECT pg_logical_emit_message(true, ?::text, ?::text) - '0/0'", prefix, text)));
    }

    @Override
    public Map<String, String> connectorConfig() {
        return Map.of(
                "connector.class", "io.millrace.cdc.CdcSourceConnector", "message.prefix.include.list", FLUSH_PREFIX);
    }

    @Override
    public Map<String, String> selection(String prefix, Map<String, RelationName> tables) {
        ColumnHeader routes = new ColumnHeader();
        tables.forEach((topic, table) -> {
            if (!topic.equals(topic(prefix, table))) {
                routes.add(topic(prefix, table), topic);
            }
        });
        return Map.of(
                "tables",
                tables.values().stream()
                        .map(table -> Identifiers.quote(table.schema()) + "." + Identifiers.quote(table.name()))
                        .collect(Collectors.joining(",")),
                CaptureOwner.ROUTES,
                routes.toString());
    }

    @Override
    public String topic(String prefix, RelationName table) {
        return prefix + "." + Topics.escape(table.schema()) + "." + Topics.escape(table.name());
    }

    @Override
    public void limitLockWaits() {
        link.limitLockWaits();
    }

    @Override
    public void close() {
        link.close();
    }

    /** The topic that receives the markers. */
    public static String markerTopic(String topicPrefix) {
        return topicPrefix + ".message";
    }

    /** Writes a marker to the WAL. It reaches the marker topic after all transactions that have committed before it. */
    public void writeMarker(String token) {
        emit(FLUSH_PREFIX, token);
    }

    public static boolean isMarker(Record record, String token) {
        return record.hasValue()
                && new String(RecordField.bytes(record.value()), UTF_8)
                        .contains(Base64.getEncoder().encodeToString(token.getBytes(UTF_8)));
    }
}
