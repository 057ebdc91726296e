package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Database;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.database.mysql.MysqlAddress;
import io.millrace.database.sql.DatabaseUrl;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;

/** A database on a MariaDB or MySQL server. The engine is detected from the server's version. */
public final class MysqlDatabase implements Database {

    private static final String SESSION = "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode ="
            + " 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', sql_quote_show_create = 1,"
            + " net_write_timeout = 3600, wait_timeout = 604800, sql_safe_updates = 0, sql_select_limit ="
            + " 18446744073709551615";

    final DatabaseUrl url;
    /** As MariaDB's driver names it. */
    final String sslMode;

    /** @throws ConfigException if the URL is malformed; the message does not repeat it */
    public MysqlDatabase(String address) {
        MysqlAddress parsed = MysqlAddress.parse("database.url", address);
        url = parsed.url();
        sslMode = parsed.sslMode();
    }

    @Override
    public Source openSource(String copyId, Connections connections) throws SQLException {
        return new MysqlSource(this, copyId, connections);
    }

    @Override
    public Target openTarget(Connections connections) throws SQLException {
        return new MysqlTarget(connect(connections));
    }

    @Override
    public String displayUrl() {
        return url.toString();
    }

    Sql connect(Connections connections) throws SQLException {
        Properties properties = new Properties();
        properties.putAll(Map.of(
                "user",
                url.user(),
                "password",
                url.password(),
                "sslMode",
                sslMode,
                "connectTimeout",
                "20000",
                "allowLocalInfile",
                "false",
                "tinyInt1isBit",
                "false"));
        Sql sql = connections.add(MysqlAddress.driver().connect("jdbc:mariadb://" + url.hosts() + "/", properties));
        try {
            sql.execute(SESSION);
            sql.execute("USE " + Engine.MYSQL.quote(url.database()));
        } catch (SQLException e) {
            sql.close();
            throw e;
        }
        return sql;
    }

    static Engine engine(Sql sql) throws SQLException {
        return sql.text("SELECT version()").contains("MariaDB") ? Engine.MARIADB : Engine.MYSQL;
    }

    static String identity(Sql sql, Engine engine) throws SQLException {
        return sql.text("SELECT concat_ws('/', "
                + (engine == Engine.MYSQL ? "@@server_uuid" : "@@server_id, @@hostname, @@port") + ", database())");
    }
}
