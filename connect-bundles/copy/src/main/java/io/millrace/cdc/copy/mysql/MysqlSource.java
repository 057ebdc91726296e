package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.compare.Visibility;
import io.millrace.cdc.copy.database.ChangeLog;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.log.FrameBuilder;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.mysql.MysqlServer;
import io.millrace.database.mysql.MysqlTable;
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
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * MariaDB or MySQL as a source. A position is the binary log's file number in the upper 32 bits and the offset in the
 * lower. Nothing is created on the server.
 */
final class MysqlSource implements Source {

    private final MysqlDatabase database;
    private final String copyId;
    private final Connections connections;
    private final Sql sql;
    private final Engine engine;
    private final MysqlCatalog catalog;
    private final MysqlServer server;

    MysqlSource(MysqlDatabase database, String copyId, Connections connections) throws SQLException {
        this.database = database;
        this.copyId = copyId;
        this.connections = connections;
        this.sql = database.connect(connections);
        this.engine = MysqlDatabase.engine(sql);
        this.catalog = new MysqlCatalog(sql, engine);
        this.server = MysqlServer.read(sql);
    }

    static long position(String file, long offset) {
        return Long.parseLong(file.substring(file.lastIndexOf('.') + 1)) << 32 | offset;
    }

    @Override
    public Engine engine() {
        return engine;
    }

    @Override
    public Sql sql() {
        return sql;
    }

    @Override
    public String identity() throws SQLException {
        return MysqlDatabase.identity(sql, engine);
    }

    @Override
    public List<String> problems() throws SQLException {
        List<String> problems = server.problems("binlog_transaction_compression");
        Map<String, String> variables = server.variables();
        if (variables.get("version").matches("(5|10\\.[0-4])\\..*")) {
            problems.add("the server is older than MariaDB 10.5 or MySQL 8.0; upgrade it");
        }
        if (variables.getOrDefault("log_slave_updates", "ON").equals("OFF")
                && sql.list("SHOW GLOBAL STATUS LIKE 'Slave_running'", row -> row.getString(2))
                        .contains("ON")) {
            problems.add(
                    "the server is a replica that does not log what it replicates; set log_slave_updates=ON, or use"
                            + " the primary");
        }
        if (problems.isEmpty()) {
            checkLog(problems);
        }
        return problems;
    }

    private boolean isLogged() throws SQLException {
        return server.loggedDatabases(sql).test(database.url.database());
    }

    private void checkLog(List<String> problems) throws SQLException {
        try {
            if (!isLogged()) {
                problems.add(MysqlServer.notLogged(database.url.database()));
            }
            // Use a different server id, or the server would disconnect the running copy.
            try (BinlogStream stream = new BinlogStream(database, copyId + " check", file(position()), position())) {
                stream.next(Duration.ofSeconds(10));
            }
        } catch (SQLException e) {
            problems.add("the binary log cannot be read (" + Sql.reason(e) + "); run "
                    + server.grant("REPLICATION SLAVE, REPLICATION CLIENT", "*.*"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", e);
        }
        if (engine == Engine.MYSQL) {
            problems.addAll(missingLockGrant("a snapshot locks its table for a moment"));
        }
    }

    @Override
    public List<String> warnings() {
        return engine == Engine.MARIADB
                ? missingLockGrant(
                        "the cutover will scan the source's tables to rule out open transactions, which takes long for large tables")
                : List.of();
    }

    private List<String> missingLockGrant(String reason) {
        return server.grants().stream().anyMatch(grant -> grant.matches(".*(LOCK TABLES|ALL PRIVILEGES).*"))
                ? List.of()
                : List.of(
                        reason + "; run " + server.grant("LOCK TABLES", engine.quote(database.url.database()) + ".*"));
    }

    @Override
    public List<String> omissions() throws SQLException {
        List<String> omissions = new ArrayList<>(skippedObjects());
        omissions.addAll(new Visibility(sql).describe("source"));
        return omissions;
    }

    private List<String> skippedObjects() throws SQLException {
        return sql.list("""
            SELECT concat(kind, ': ', group_concat(name ORDER BY name SEPARATOR ', ')) FROM (
              SELECT IF(table_type = 'VIEW', 'views', 'sequences') AS kind, CONVERT(table_name USING utf8mb4) COLLATE utf8mb4_bin AS name FROM information_schema.tables
                WHERE table_schema = database() AND table_type IN ('VIEW', 'SEQUENCE')
              UNION ALL SELECT 'triggers', trigger_name FROM information_schema.triggers WHERE trigger_schema = database()
              UNION ALL SELECT 'events', event_name FROM information_schema.events WHERE event_schema = database()
              UNION SELECT 'comments of', table_name FROM information_schema.tables WHERE table_schema = database() AND table_comment <> '' AND table_type <> 'VIEW'
              UNION SELECT 'comments of', table_name FROM information_schema.columns WHERE table_schema = database() AND column_comment <> ''
              UNION SELECT 'table options of', table_name FROM information_schema.tables WHERE table_schema = database() AND create_options LIKE '%=%'
              UNION SELECT 'privileges of', grantee FROM information_schema.schema_privileges WHERE database() LIKE table_schema
              UNION SELECT 'privileges of', grantee FROM information_schema.table_privileges WHERE table_schema = database()
              UNION ALL SELECT 'routines', routine_name FROM information_schema.routines WHERE routine_schema = database()
              UNION ALL SELECT DISTINCT 'partitioning of', table_name FROM information_schema.partitions WHERE table_schema = database() AND partition_name IS NOT NULL) o
            GROUP BY kind\
            """, row -> row.getString(1));
    }

    @Override
    public boolean logsCascades() throws SQLException {
        return "OFF".equals(server.variables().get("innodb_native_foreign_keys"));
    }

    @Override
    public long position() throws SQLException {
        return sql.list(server.statusQuery(), row -> position(row.getString(1), row.getLong(2))).stream()
                .findFirst()
                .orElseThrow(() -> new SQLException("the server has no binary log; set log_bin in its configuration"));
    }

    @Override
    public String schemaVersion() {
        return null;
    }

    @Override
    public List<SourceTable> tables() throws SQLException {
        return catalog.read(null);
    }

    @Override
    public List<TableName> tableNames() throws SQLException {
        return MysqlTable.list(sql, MysqlTable.OWN_DATABASE).stream()
                .map(table -> new TableName("", table.name()))
                .toList();
    }

    @Override
    public Map<String, Long> estimatedRows() throws SQLException {
        Map<String, Long> rows = new HashMap<>();
        sql.each(
                "SELECT table_name, table_rows FROM information_schema.tables WHERE table_schema = database()",
                row -> rows.put(catalog.id(row.getString(1)), row.getLong(2)));
        return rows;
    }

    @Override
    public void publish(String tableId, boolean published) {
        // The binary log has all tables.
    }

    @Override
    public Snapshot snapshot(Predicate<TableName> wanted, Duration timeout) throws SQLException {
        sql.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        sql.execute("SET lock_wait_timeout = " + timeout.toSeconds());
        if (engine == Engine.MARIADB) {
            sql.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
            List<String> status = sql.list("SHOW STATUS LIKE 'binlog_snapshot_%'", row -> row.getString(2));
            return new MysqlSnapshot(sql, engine, catalog, position(status.get(0), Long.parseLong(status.get(1))));
        }
        // MySQL does not report a snapshot's position, so writes must be blocked while the position is read.
        List<TableName> locked = tableNames().stream().filter(wanted).toList();
        try (Sql locks = database.connect(connections)) {
            if (!locked.isEmpty()) {
                locks.execute("SET lock_wait_timeout = 3");
                locks.execute(locked.stream()
                        .map(name -> engine.quote(name) + " READ")
                        .collect(Collectors.joining(", ", "LOCK TABLES ", "")));
            }
            long position = position();
            sql.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
            return new MysqlSnapshot(sql, engine, catalog, position);
        } catch (SQLException e) {
            throw Sql.isLockTimeout(e)
                    ? new SQLException(
                            "a snapshot locks the source's tables for a moment, and a transaction that has written one of them does not end; "
                                    + LockProbe.WHERE_TO_LOOK,
                            e.getSQLState(),
                            e.getErrorCode(),
                            e)
                    : e;
        }
    }

    @Override
    public Optional<String> uncommittedWrite(Collection<SourceTable> tables) throws SQLException {
        try (Sql probe = database.connect(connections)) {
            return new LockProbe(probe).lastingWriter(tables);
        }
    }

    @Override
    public boolean canResume(long position, long logId, long lastCommit) throws SQLException {
        return isLogged() && file(position) != null;
    }

    /** @return null if the server no longer has the position */
    private String file(long position) throws SQLException {
        return sql
                .list(
                        "SHOW BINARY LOGS",
                        row -> position(row.getString(1), 0) <= position
                                        && position <= position(row.getString(1), Math.min(row.getLong(2), 0xffffffffL))
                                ? row.getString(1)
                                : null)
                .stream()
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    public long startLog() throws SQLException {
        if (!isLogged()) {
            throw new SQLException(MysqlServer.notLogged(database.url.database()));
        }
        return position();
    }

    @Override
    public ChangeLog readLog(long position, long logId, Rules rules, Function<String, SourceTable> copied)
            throws SQLException {
        LoggedDefinitions definitions = new LoggedDefinitions(catalog, rules, copied, new LoggedDefinitions.Log() {
            @Override
            public long end() throws SQLException {
                return position();
            }

            @Override
            public BinlogStream open(long from) throws SQLException {
                return new BinlogStream(database, copyId + " ahead", file(from), from);
            }
        });
        BinlogDecoder decoder =
                new BinlogDecoder(new BinlogTables(definitions, rules, new BinlogValues(sql)), position, logId);
        BinlogStream stream = new BinlogStream(database, copyId, file(position), position);
        return new ChangeLog() {
            @Override
            public void read(FrameBuilder frame) throws SQLException, InterruptedException {
                byte[] event = stream.next(Duration.ofMillis(20));
                while (event != null) {
                    decoder.decode(event, frame);
                    event = frame.isFull() ? null : stream.next(Duration.ZERO);
                }
            }

            @Override
            public long id() {
                return decoder.fileCreated();
            }

            @Override
            public void acknowledge(long acknowledged) {
                // The server discards its log by age.
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    @Override
    public long nextValue(SourceTable table) throws SQLException {
        return catalog.definition(table.name().name())
                .map(CreateTable::nextValue)
                .orElse(1L);
    }

    @Override
    public void removeLog() {
        // Nothing was created.
    }

    @Override
    public void close() {
        sql.close();
    }
}
