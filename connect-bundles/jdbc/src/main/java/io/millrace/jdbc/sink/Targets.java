package io.millrace.jdbc.sink;

import io.millrace.jdbc.driver.DriverPlugins;
import io.millrace.jdbc.driver.Endpoint;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.Map;

/** Connections to the database that a sink writes to. */
public final class Targets {

    private static final Map<String, String> POSTGRES = Map.of("connectTimeout", "5", "loginTimeout", "10", "tcpKeepAlive", "true",
            // A server that is frozen keeps its connections, so that nothing else tells.
            "socketTimeout", "30", "ApplicationName", "millrace-jdbc");
    /** Of both drivers; in milliseconds. */
    private static final Map<String, String> MYSQL = Map.of("connectTimeout", "5000", "tcpKeepAlive", "true", "socketTimeout", "30000", "tinyInt1isBit", "false",
            "rewriteBatchedStatements", "true");
    /** In milliseconds: how long a write waits for that of another connection. */
    private static final Map<String, String> SQLITE = Map.of("busy_timeout", "30000");

    private Targets() {}

    /** @return a connection without autocommit, in the time zone that the options say */
    public static Connection connect(SinkConfig config) throws SQLException {
        return connect(config, DriverPlugins.NONE);
    }

    static Connection connect(SinkConfig config, DriverPlugins drivers) throws SQLException {
        Endpoint endpoint = config.endpoint();
        boolean mysql = endpoint.isOf("mysql", "mariadb");
        Connection connection = endpoint.connect(endpoint.isPostgres() ? POSTGRES : mysql ? MYSQL : endpoint.isOf("sqlite") ? SQLITE : Map.of(), drivers);
        try {
            if (endpoint.isPostgres()) {
                prepare(connection, config.getString("db.timezone"));
            } else if (mysql) {
                MysqlDialect.prepare(connection);
            }
            connection.setAutoCommit(false);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** The driver gives the session the machine's time zone. A server that knows how to is to end a statement whose client is gone, and with it its locks. */
    private static void prepare(Connection connection, String zone) throws SQLException {
        try (PreparedStatement settings = connection.prepareStatement("""
                SELECT set_config('TimeZone', ?, false), (SELECT set_config(name, '10s', false) FROM pg_settings
                WHERE name = 'client_connection_check_interval' AND setting = '0')""")) {
            settings.setString(1, zone);
            settings.execute();
        }
    }

    static Dialect dialect(Connection connection, SinkConfig config) throws SQLException {
        ZoneId zone = ZoneId.of(config.getString("db.timezone"));
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> new PostgresDialect();
            case "MySQL", "MariaDB" -> MysqlDialect.of(connection, zone);
            case "SQLite" -> new SqliteDialect(connection, zone);
            case "H2" -> new H2Dialect(connection, zone);
            default -> new StandardDialect(connection, zone);
        };
    }
}
