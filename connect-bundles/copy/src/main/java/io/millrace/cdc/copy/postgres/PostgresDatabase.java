package io.millrace.cdc.copy.postgres;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Database;
import io.millrace.cdc.copy.database.RowSink;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.postgres.schema.DatabaseSettings;
import io.millrace.cdc.copy.postgres.schema.PgDump;
import io.millrace.database.postgres.DriverOptions;
import io.millrace.database.sql.DatabaseUrl;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/** A PostgreSQL database. All its connections print and read values in the same notation. */
public final class PostgresDatabase implements Database {

    private static final String SESSION = """
        SET TimeZone = 'UTC'; SET IntervalStyle = 'postgres'; SET extra_float_digits = 3; SET bytea_output = 'hex'; SET lc_monetary = 'C';
        SET xmloption = 'content'; SET standard_conforming_strings = on; SET array_nulls = on; SET search_path = ''; SET row_security = off; SET jit = off;
        SET statement_timeout = 0; SET lock_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET default_transaction_isolation = 'read committed';
        SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('transaction_timeout', 'idle_session_timeout')\
        """;

    private static final String SET_TIME_ZONE = "SELECT set_config('TimeZone', ?, false)";
    private static final List<String> FIXED_DRIVER_SETTINGS = List.of(
            "binaryTransfer", "binaryTransferEnable", "preferQueryMode", "replication", "autosave", "stringtype");

    final boolean setsReplicaIdentity;
    final DatabaseUrl address;
    private final Properties properties = new Properties();

    /**
     * @param setsReplicaIdentity whether, as a source, its tables without a key get REPLICA IDENTITY FULL
     * @throws ConfigException if the URL is malformed; the message does not repeat it
     */
    public PostgresDatabase(String url, boolean setsReplicaIdentity) {
        this.setsReplicaIdentity = setsReplicaIdentity;
        address = DatabaseUrl.parse("database.url", url, Engine.POSTGRESQL);
        Map<String, String> options = DriverOptions.of(address);
        for (String fixed : FIXED_DRIVER_SETTINGS) {
            if (options.containsKey(fixed)) {
                throw new ConfigException(
                        "database.url may not set " + fixed + ", because a copy depends on its value; remove it");
            }
        }
        properties.putAll(Map.of(
                "ApplicationName",
                "Millrace copy",
                "tcpKeepAlive",
                "true",
                "binaryTransfer",
                "false",
                "loginTimeout",
                "20"));
        if (options.containsKey("user")) {
            properties.put("password", "");
        }
        properties.putAll(options);
    }

    @Override
    public Source openSource(String copyId, Connections connections) throws SQLException {
        return new PostgresSource(this, copyId, connections);
    }

    @Override
    public Target openTarget(Connections connections) throws SQLException {
        return new PostgresTarget(connect(connections, false));
    }

    /**
     * Checks, index expressions and materialized views may depend on the time zone. While the source is down, the
     * target's own zone applies, so that the changes in the topic still arrive.
     */
    @Override
    public Target openTargetOf(Database source, Connections connections) throws SQLException {
        if (!(source instanceof PostgresDatabase origin)) {
            return openTarget(connections);
        }
        Sql sql = connect(connections, false);
        try (Sql other = origin.connect(connections, false)) {
            sql.text(SET_TIME_ZONE, new DatabaseSettings(other).timeZone());
        } catch (SQLException _) {
            sql.text(SET_TIME_ZONE, new DatabaseSettings(sql).timeZone());
        }
        return new PostgresTarget(sql);
    }

    @Override
    public String displayUrl() {
        return address.toString();
    }

    public PgDump pgDump() {
        return new PgDump(address.host(), address.port(), address.database(), properties, PgDump::installed);
    }

    Sql connect(Connections connections, boolean replication) throws SQLException {
        Properties all = new Properties();
        all.putAll(properties);
        if (replication) {
            all.putAll(Map.of("replication", "database", "preferQueryMode", "simple", "assumeMinServerVersion", "10"));
            all.put("allowEncodingChanges", "true");
        }
        // The driver would read a + in the name as a space.
        String url = address.jdbcUrl().replace("+", "%2B");
        Sql sql = connections.add(new org.postgresql.Driver().connect(url, all));
        try {
            sql.execute(SESSION);
        } catch (SQLException e) {
            sql.close();
            throw e;
        }
        return sql;
    }

    /** A promoted standby has another timeline, and may lack the end of its predecessor's log. */
    static String identity(Sql sql) throws SQLException {
        return sql.text("""
            SELECT system_identifier || '/' || (SELECT oid FROM pg_database WHERE datname = current_database())
              || '/' || CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END
            FROM pg_control_system()\
            """);
    }

    static void copyOut(Sql sql, TableName table, List<String> columns, RowSink rows) throws SQLException {
        copyOut(sql, Engine.POSTGRESQL.quote(table) + " (" + Engine.POSTGRESQL.quote(columns) + ")", rows);
    }

    /** @param query in parentheses, or a table with its columns */
    static void copyOut(Sql sql, String query, RowSink rows) throws SQLException {
        CopyOut copy = sql.connection().unwrap(PGConnection.class).getCopyAPI().copyOut("COPY " + query + " TO STDOUT");
        try {
            for (byte[] line = copy.readFromCopy(); line != null; line = copy.readFromCopy()) {
                rows.accept(line);
            }
        } finally {
            if (copy.isActive()) {
                // The driver would block every further use until the rest is read.
                sql.abort();
            }
        }
    }
}
