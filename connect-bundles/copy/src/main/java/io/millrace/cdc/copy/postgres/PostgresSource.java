package io.millrace.cdc.copy.postgres;

import io.millrace.cdc.copy.database.ChangeLog;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Definitions;
import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.postgres.CommitVisibility;
import io.millrace.database.postgres.PostgresPublication;
import io.millrace.database.postgres.PostgresServer;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.postgres.ReplicationSlot;
import io.millrace.database.postgres.WalHistory;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.replication.LogSequenceNumber;

/** PostgreSQL as a source: a publication and a logical replication slot, both named after the copy. */
final class PostgresSource implements Source {

    private static final String OWN_SEQUENCES = """
        SELECT seqrelid::regclass::text FROM pg_sequence JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid
        WHERE refclassid = classid AND refobjid = ?::oid
        """;
    private static final String OMISSIONS = """
        SELECT kind, string_agg(name, ', ' ORDER BY name) FROM (
          SELECT CASE c.relkind WHEN 'v' THEN 'views' WHEN 'm' THEN 'materialized views' ELSE 'foreign tables' END AS kind, c.oid::regclass::text AS name,
            c.relnamespace AS namespace, c.oid FROM pg_class c WHERE c.relkind IN ('v', 'm', 'f')
          UNION ALL SELECT 'functions', proname, pronamespace, oid FROM pg_proc
          UNION ALL SELECT DISTINCT 'triggers on', c.oid::regclass::text, c.relnamespace, c.oid FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE NOT tgisinternal
          UNION ALL SELECT 'rules on', oid::regclass::text, relnamespace, oid FROM pg_class WHERE relhasrules AND relkind IN ('r', 'p')
          UNION ALL SELECT 'row-level security of', oid::regclass::text, relnamespace, oid FROM pg_class WHERE relrowsecurity) o
          JOIN pg_namespace n ON n.oid = o.namespace
        WHERE %s AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = o.oid AND deptype = 'e') GROUP BY kind
        UNION ALL SELECT 'large objects', count(*)::text FROM pg_largeobject_metadata HAVING count(*) > 0 ORDER BY 1\
        """.formatted(PostgresCatalog.USER_SCHEMAS);
    private static final String SCHEMA_VERSION = Stream.of(
                    "pg_class",
                    "pg_attribute",
                    "pg_attrdef",
                    "pg_constraint",
                    "pg_index",
                    "pg_inherits",
                    "pg_enum",
                    "pg_type",
                    "pg_namespace",
                    "pg_publication",
                    "pg_publication_rel",
                    "pg_sequence",
                    "pg_auth_members",
                    "pg_proc",
                    "pg_rewrite",
                    "pg_trigger",
                    "pg_policy",
                    "pg_description",
                    "pg_extension",
                    "pg_statistic_ext",
                    "pg_default_acl",
                    "pg_collation",
                    "pg_operator",
                    "pg_cast",
                    "pg_ts_config_map",
                    "pg_ts_dict",
                    "pg_event_trigger",
                    "pg_foreign_server",
                    "pg_foreign_table")
            .map(catalog -> "(SELECT count(*) || ':' || coalesce(sum(xmin::text::bigint), 0) FROM " + catalog + ")")
            .collect(Collectors.joining(" || ' ' || ", "SELECT ", ""));

    private final PostgresDatabase database;
    private final String name;
    private final Connections connections;
    private final Sql sql;
    private final CopyPublication publication;

    /** @param name lower-case letters, digits and underscores */
    PostgresSource(PostgresDatabase database, String name, Connections connections) throws SQLException {
        this.database = database;
        this.name = name;
        this.connections = connections;
        this.sql = database.connect(connections, false);
        this.publication = new CopyPublication(sql, name, database.setsReplicaIdentity);
    }

    @Override
    public Engine engine() {
        return Engine.POSTGRESQL;
    }

    @Override
    public Sql sql() {
        return sql;
    }

    @Override
    public String identity() throws SQLException {
        return PostgresDatabase.identity(sql);
    }

    @Override
    public List<String> problems() throws SQLException {
        PostgresServer server = PostgresServer.read(sql);
        List<String> problems = new ArrayList<>();
        if (server.version() < 13) {
            problems.add("the server is older than PostgreSQL 13; upgrade it");
        }
        server.walProblem().ifPresent(problems::add);
        if (server.standby()) {
            problems.add("the server is a standby; use the primary");
        }
        server.publicationProblem().ifPresent(problems::add);
        if (server.freeSlots() < 2) {
            problems.add(
                    "a copy needs two free replication slots and WAL senders; raise max_replication_slots and max_wal_senders");
        }
        try {
            database.connect(connections, true).close();
        } catch (SQLException e) {
            problems.add(
                    "cannot open a replication connection (" + Sql.reason(e) + "); run " + server.replicationGrant());
        }
        return problems;
    }

    @Override
    public List<String> omissions() throws SQLException {
        return sql.list(OMISSIONS, row -> row.getString(1) + ": " + row.getString(2));
    }

    @Override
    public List<String> warnings() throws SQLException {
        return sql.text("SHOW server_encoding").equals("SQL_ASCII")
                ? List.of(
                        "the source's encoding is SQL_ASCII; a table fails for as long as it has text that is not valid UTF-8")
                : List.of();
    }

    @Override
    public long position() throws SQLException {
        return LogSequenceNumber.valueOf(sql.text("SELECT pg_current_wal_flush_lsn()"))
                .asLong();
    }

    @Override
    public String schemaVersion() throws SQLException {
        return sql.text(SCHEMA_VERSION);
    }

    @Override
    public List<SourceTable> tables() throws SQLException {
        sql.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        try {
            return PostgresCatalog.read(sql, name, null, database.setsReplicaIdentity);
        } finally {
            sql.execute("ROLLBACK");
        }
    }

    @Override
    public Definitions definitions(List<String> tableIds) throws SQLException {
        return PostgresDefinitions.read(sql, name, tableIds, database.setsReplicaIdentity);
    }

    @Override
    public List<TableName> tableNames() throws SQLException {
        return sql.list(
                "SELECT n.nspname, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                        + " WHERE c.relkind IN ('r', 'p') AND " + PostgresCatalog.USER_SCHEMAS,
                row -> new TableName(row.getString(1), row.getString(2)));
    }

    @Override
    public Map<String, Long> estimatedRows() throws SQLException {
        Map<String, Long> rows = new HashMap<>();
        sql.each(
                "SELECT oid, greatest(reltuples::bigint, pg_stat_get_live_tuples(oid)) FROM pg_class WHERE relkind ="
                        + " 'r'",
                row -> rows.put(row.getString(1), row.getLong(2)));
        return rows;
    }

    @Override
    public void publish(String tableId, boolean published) throws SQLException {
        publication.publish(tableId, published);
    }

    @Override
    public Snapshot snapshot(Predicate<TableName> wanted, Duration timeout) throws SQLException {
        return PostgresSnapshot.start(database, name, connections, sql, timeout);
    }

    @Override
    public Optional<String> uncommittedWrite(Collection<SourceTable> tables) throws SQLException, InterruptedException {
        return new OpenTransactions(sql)
                .lastingWriter(tables.stream()
                        .mapToLong(table -> Long.parseLong(table.id()))
                        .toArray());
    }

    @Override
    public boolean canResume(long position, long logId, long lastCommit) throws SQLException {
        ReplicationSlot slot = ReplicationSlot.find(sql, name).orElse(null);
        if (slot == null
                || slot.lost()
                || slot.confirmed() > position
                || !PostgresPublication.read(sql, name).exists()) {
            return false;
        }
        try {
            return !new WalHistory(position, lastCommit, logId).isLost(sql, slot, name, false);
        } catch (SQLException e) {
            if (PostgresLog.isPermanent(e)) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public long startLog() throws SQLException {
        dropSlot();
        publication.create();
        return ReplicationSlot.create(sql, name);
    }

    @Override
    public ChangeLog readLog(long position, long logId, Rules rules, Function<String, SourceTable> copied)
            throws SQLException {
        boolean generated = publication.upgrade().storedColumns() != PostgresPublication.StoredColumns.UNSUPPORTED;
        CommitVisibility visibility = new CommitVisibility();
        GeneratedColumnFilter.Catalog catalog = (table, transaction) -> {
            visibility.await(sql, transaction);
            return PostgresTables.withOid(sql, table).stream()
                    .flatMap(found -> found.columns().stream())
                    .collect(Collectors.toMap(
                            PostgresTable.Column::name,
                            column -> !column.generated().isEmpty()));
        };
        return new PostgresLog(
                database.connect(connections, true),
                name,
                position,
                Math.max(logId, WalHistory.now(sql)),
                generated ? new GeneratedColumnFilter(catalog, rules.hidesColumns()) : null,
                new PgOutput(rules, table -> PostgresCatalog.ancestors(sql, table)));
    }

    @Override
    public long nextValue(SourceTable table) throws SQLException {
        long next = 1;
        for (String sequence : sql.texts(OWN_SEQUENCES, table.id())) {
            next = Math.max(
                    next,
                    Long.parseLong(sql.text(
                            "SELECT least(last_value, 9223372036854775806) + is_called::int FROM " + sequence)));
        }
        return next;
    }

    @Override
    public void removeLog() throws SQLException {
        dropSlot();
        PostgresPublication.change(sql, List.of(PostgresPublication.drop(name)));
    }

    private void dropSlot() throws SQLException {
        ReplicationSlot.awaitFree(sql, name, Duration.ofSeconds(10));
        ReplicationSlot.drop(sql, name);
    }

    @Override
    public void close() {
        sql.close();
    }
}
