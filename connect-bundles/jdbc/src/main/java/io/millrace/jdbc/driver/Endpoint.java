package io.millrace.jdbc.driver;

import io.millrace.database.mysql.MysqlAddress;
import io.millrace.database.sql.DatabaseUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** A configured database. PostgreSQL uses the bundled driver; other databases need a driver installed as a plugin. */
public final class Endpoint {

    private static final Pattern POSTGRES = Pattern.compile("(jdbc:)?postgres.*");
    private static final Pattern SECRET = Pattern.compile("(?i)@|password|pwd|secret|token");

    private final String setting;
    private final String url;
    private final String user;
    private final String password;

    /** @param setting the name of the URL setting, for error messages */
    public Endpoint(String setting, String url, String user, String password) {
        this.setting = setting;
        MysqlAddress mysql =
                url.strip().matches("(?s)(mariadb|mysql)://.*@.*") ? MysqlAddress.parse(setting, url) : null;
        this.url = mysql == null ? url.strip() : mysql.jdbcUrl();
        this.user = mysql == null ? user : mysql.url().user();
        this.password = mysql == null ? password : mysql.url().password();
    }

    public boolean isPostgres() {
        return POSTGRES.matcher(url).matches();
    }

    /**
     * Returns the URL without credentials and parameters, safe to display.
     *
     * @throws org.apache.kafka.common.config.ConfigException if the URL is invalid; the message omits the URL
     */
    public String redactedUrl() {
        return isPostgres() ? postgres().jdbcUrl() : RedactedUrl.of(url);
    }

    /** Returns the {@link #redactedUrl} without its scheme, such as {@code host:port/database}. */
    public String location() {
        return redactedUrl().replaceFirst("^[\\w:-]+://|^jdbc:", "");
    }

    /**
     * Returns whether the URL is well-formed.
     *
     * @throws org.apache.kafka.common.config.ConfigException for an invalid PostgreSQL URL; the message omits the URL
     */
    public boolean isWellFormed() {
        return isPostgres() ? !redactedUrl().isEmpty() : url.matches("(?s)jdbc:[a-z0-9_-]+:.+");
    }

    /** Returns the database user, or an empty string if none is configured. */
    public String user() {
        return isPostgres() ? postgres().parameters().getOrDefault("user", user) : user;
    }

    /** Returns whether the configured URL contains a secret. */
    public boolean hasSecret() {
        return isPostgres()
                ? postgres().parameters().keySet().stream().anyMatch(name -> name.matches("(?i).*password.*"))
                : SECRET.matcher(url).find();
    }

    private DatabaseUrl postgres() {
        return DatabaseUrl.parseJdbc(setting, url);
    }

    /**
     * @param defaults driver properties that apply unless the URL sets them
     * @throws SQLException also if the driver is missing; the message names it
     */
    public Connection connect(Map<String, String> defaults) throws SQLException {
        return connect(defaults, DriverPlugins.NONE);
    }

    /** Connects on behalf of a task, preferring a driver from the plugins offered to it. */
    public Connection connect(Map<String, String> defaults, DriverPlugins plugins) throws SQLException {
        Properties properties = new Properties();
        if (!user.isEmpty()) {
            properties.setProperty("user", user);
            properties.setProperty("password", password);
        }
        if (isPostgres()) {
            properties.putAll(defaults);

            properties.putAll(postgres().parameters());
            // Not through DriverManager, which asks every driver of the JVM and looks at the caller's class loader.
            return new org.postgresql.Driver().connect(postgres().jdbcUrl(), properties);
        }
        defaults.forEach((name, value) -> {
            if (!url.contains(name + "=")) {
                properties.setProperty(name, value);
            }
        });
        return plugins.driver(url, redactedUrl()).connect(url, properties);
    }

    /** Returns whether the URL's subprotocol, which follows {@code jdbc:}, is one of these. */
    public boolean hasSubprotocol(String... products) {
        for (String product : products) {
            if (url.startsWith("jdbc:" + product + ":")) {
                return true;
            }
        }
        return false;
    }
}
