package io.millrace.cdc.copy.postgres;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Range;
import io.millrace.cdc.copy.database.RowSink;
import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.bulk.KeyEquality;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.postgresql.replication.LogSequenceNumber;

/** A read-only transaction that sees the database at one WAL position. */
final class PostgresSnapshot implements Snapshot {

    /** PostgreSQL 13 reads the whole table for each range. */
    private static final int MAX_UNINDEXED_RANGES = 4;

    private final PostgresDatabase database;
    private final String name;
    private final Sql sql;
    private final long position;
    private final String exported;

    private PostgresSnapshot(PostgresDatabase database, String name, Sql sql, long position, String exported) {
        this.exported = exported;
        this.database = database;
        this.name = name;
        this.sql = sql;
        this.position = position;
    }

    /**
     * A temporary slot exports a snapshot that corresponds exactly to a position, as for PostgreSQL's own initial table
     * synchronization.
     */
    static Snapshot start(PostgresDatabase database, String name, Connections connections, Sql sql, Duration timeout)
            throws SQLException {
        try (Sql replication = database.connect(connections, true);
                Statement statement = replication.connection().createStatement()) {
            statement.setQueryTimeout((int) timeout.toSeconds());
            String slot = "millrace_snapshot_" + UUID.randomUUID().toString().replace("-", "");
            try (ResultSet created = statement.executeQuery(
                    "CREATE_REPLICATION_SLOT " + slot + " TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT")) {
                created.next();
                sql.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT "
                        + Engine.POSTGRESQL.literal(created.getString("snapshot_name")));
                String exported = sql.text("SELECT pg_export_snapshot()");
                sql.execute("SET LOCAL lock_timeout = " + timeout.toMillis() + "; SAVEPOINT unlocked");
                return new PostgresSnapshot(
                        database,
                        name,
                        sql,
                        LogSequenceNumber.valueOf(created.getString("consistent_point"))
                                .asLong(),
                        exported);
            } catch (SQLException e) {
                throw "57014".equals(e.getSQLState())
                        ? new SQLException(
                                "a snapshot waits for all running transactions of the source server, and one has run"
                                        + " for more than "
                                        + timeout.toSeconds() + " s (" + new OpenTransactions(sql).oldest()
                                        + "); see pg_stat_activity",
                                e.getSQLState(),
                                e)
                        : e;
            }
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public List<SourceTable> tables() throws SQLException {
        return PostgresCatalog.read(sql, name, null, database.setsReplicaIdentity);
    }

    /**
     * A table that was truncated or rewritten after the snapshot began looks empty in it. Functions see the current
     * catalog, queries the snapshot's.
     */
    @Override
    public Optional<SourceTable> lock(SourceTable table) throws SQLException {
        String quoted = Engine.POSTGRESQL.quote(table.name());
        if (sql.text("SELECT to_regclass(?)", quoted) == null) {
            return Optional.empty();
        }
        sql.execute("LOCK TABLE ONLY " + quoted + " IN ACCESS SHARE MODE");
        boolean unchanged = sql.text(
                        "SELECT 1 FROM pg_class WHERE oid = ?::oid AND oid = to_regclass(?) AND relfilenode ="
                                + " coalesce(pg_relation_filenode(oid), 0)",
                        Long.parseLong(table.id()),
                        quoted)
                != null;
        if (!unchanged) {
            return Optional.empty();
        }
        // COPY finds columns by their current names.
        List<String> current = currentColumns(quoted);
        return PostgresCatalog.read(sql, name, table.id(), database.setsReplicaIdentity).stream()
                .filter(found -> found.name().equals(table.name())
                        && found.columns().stream()
                                .map(SourceTable.Column::name)
                                .toList()
                                .equals(current))
                .findFirst();
    }

    private List<String> currentColumns(String table) throws SQLException {
        try (Statement statement = sql.connection().createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM ONLY " + table + " LIMIT 0")) {
            List<String> names = new ArrayList<>();
            for (int i = 1; i <= none.getMetaData().getColumnCount(); i++) {
                names.add(none.getMetaData().getColumnLabel(i));
            }
            return names;
        }
    }

    @Override
    public void scan(SourceTable table, RowSink rows) throws SQLException {
        PostgresDatabase.copyOut(
                sql,
                table.name(),
                table.loggedColumns().stream().map(SourceTable.Column::name).toList(),
                rows);
    }

    @Override
    public void scan(SourceTable table, List<Range> ranges, Collection<List<String>> keys, RowSink rows)
            throws SQLException {
        Engine engine = Engine.POSTGRESQL;
        PostgresDatabase.copyOut(
                sql,
                "(SELECT "
                        + engine.quote(table.loggedColumns().stream()
                                .map(SourceTable.Column::name)
                                .toList()) + " FROM ONLY " + engine.quote(table.name()) + " t WHERE "
                        + Range.condition(
                                ranges, from -> "ctid >= " + firstTuple(from), to -> "ctid < " + firstTuple(to))
                        + (keys == null ? "" : " AND " + hasKey(table, keys)) + ")",
                rows);
    }

    private static String firstTuple(List<String> page) {
        return "'(" + Long.parseLong(page.getFirst()) + ",0)'";
    }

    private String hasKey(SourceTable table, Collection<List<String>> keys) throws SQLException {
        Engine engine = Engine.POSTGRESQL;
        KeyEquality equality = KeyEquality.read(sql, engine.quote(table.name()));
        return keys.stream()
                        .map(key -> key.stream().map(engine::literal).collect(Collectors.joining(",", "(", ")")))
                        .collect(Collectors.joining(",", "EXISTS (SELECT FROM (VALUES ", ") k WHERE "))
                + table.columns().stream()
                        .filter(column -> table.key().contains(column.name()))
                        .map(column -> equality.condition(
                                column.name(),
                                "t." + engine.quote(column.name()),
                                "k.column" + (table.key().indexOf(column.name()) + 1) + "::" + column.type()))
                        .collect(Collectors.joining(" AND ", "", ")"));
    }

    /** By pages, which are read sequentially whatever the key is. */
    @Override
    public List<List<String>> split(SourceTable table, long estimatedRows, int ranges, Runnable alive)
            throws SQLException {
        long pages = Long.parseLong(sql.text(
                "SELECT pg_relation_size(?::oid) / current_setting('block_size')::int", Long.parseLong(table.id())));
        int count = sql.connection().getMetaData().getDatabaseMajorVersion() < 14
                ? Math.min(ranges, MAX_UNINDEXED_RANGES)
                : ranges;
        return IntStream.range(1, count)
                .mapToObj(i -> List.of(Long.toString(pages * i / count)))
                .distinct()
                .toList();
    }

    @Override
    public Snapshot share(SourceTable table, Source other) throws SQLException {
        other.sql()
                .execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT "
                        + Engine.POSTGRESQL.literal(exported) + "; LOCK TABLE ONLY "
                        + Engine.POSTGRESQL.quote(table.name()) + " IN ACCESS SHARE MODE NOWAIT");
        return new PostgresSnapshot(database, name, other.sql(), position, exported);
    }

    @Override
    public void unlock() throws SQLException {
        sql.execute("ROLLBACK TO SAVEPOINT unlocked");
    }
}
