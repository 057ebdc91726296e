package io.millrace.database.mysql;

import io.millrace.api.plugin.PluginLoaders;
import io.millrace.database.sql.DatabaseUrl;
import io.millrace.database.sql.Engine;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/**
 * A database on a MariaDB or MySQL server, for MariaDB's driver.
 *
 * @param sslMode as that driver names it
 */
public record MysqlAddress(DatabaseUrl url, String sslMode) {

    private static final String DRIVER = "org.mariadb.jdbc.Driver";

    /** @throws ConfigException if the URL is malformed; the message does not repeat it */
    public static MysqlAddress parse(String setting, String address) {
        DatabaseUrl url = DatabaseUrl.parse(setting, address, Engine.MARIADB, Engine.MYSQL);
        Map<String, String> options = url.options();
        if (url.user().isEmpty()
                || url.database().isEmpty()
                || !options.keySet().stream().allMatch(SslModes::isParameter)) {
            throw new ConfigException(setting + " must have the form mariadb://user:password@host:port/database,"
                    + " optionally with ?sslmode=disable, require, verify-ca or verify-full");
        }
        // MySQL always has a certificate, and its default authentication needs TLS.
        String standard = url.engine() == Engine.MYSQL ? "require" : "disable";
        return new MysqlAddress(
                url,
                SslModes.of(
                        Engine.MARIADB, options.values().stream().findFirst().orElse(standard)));
    }

    /** Without the login. */
    public String jdbcUrl() {
        if (url.database().contains("?")) {
            throw new ConfigException("the name of the database must not contain ?");
        }
        return "jdbc:mariadb://" + url.hosts() + "/" + url.database() + "?sslMode=" + sslMode
                + "&allowLocalInfile=false";
    }

    public static Driver driver() throws SQLException {
        for (ClassLoader loader : PluginLoaders.visibleTo(MysqlAddress.class)) {
            if (loader.getResource(DRIVER.replace('.', '/') + ".class") != null) {
                try {
                    return (Driver) loader.loadClass(DRIVER).getConstructor().newInstance();
                } catch (ReflectiveOperationException e) {
                    throw new SQLException("MariaDB's JDBC driver is installed but cannot be loaded: " + e, e);
                }
            }
        }
        throw new SQLException("MariaDB and MySQL need a driver (LGPL); run: millrace plugin install"
                + " mvn:org.mariadb.jdbc:mariadb-java-client:3.5.11");
    }
}
