package io.millrace.jdbc.driver;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** A database as the options name it: PostgreSQL is reached with the bundle's own driver, others with one that is installed as a plugin. */
public final class Endpoint {

    private static final Pattern POSTGRES = Pattern.compile("(jdbc:)?postgres.*");
    private static final Pattern SECRET = Pattern.compile("(?i)@|password|pwd|secret|token");

    private final String option;
    private final String url;
    private final String user;
    private final String password;

    /** @param option the setting that has the address, for messages */
    public Endpoint(String option, String url, String user, String password) {
        this.option = option;
        this.url = url.strip();
        this.user = user;
        this.password = password;
    }

    public boolean isPostgres() {
        return POSTGRES.matcher(url).matches();
    }

    /**
     * The address as it may be shown, without login and parameters.
     *
     * @throws org.apache.kafka.common.config.ConfigException if it is none; it does not repeat it
     */
    public String address() {
        return isPostgres() ? postgres().url() : ShownUrl.of(url);
    }

    /**
     * Whether it can be an address at all.
     *
     * @throws org.apache.kafka.common.config.ConfigException if it is a wrong one of PostgreSQL; it does not repeat it
     */
    public boolean isReadable() {
        return isPostgres() ? !address().isEmpty() : url.matches("(?s)jdbc:[a-z0-9_-]+:.+");
    }

    /** Whom the database is to take this for; empty if nobody says. */
    public String user() {
        return isPostgres() ? postgres().login().getProperty("user", user) : user;
    }

    /** Whether somebody who reads the address as it was given learns a secret. */
    public boolean hasSecret() {
        return isPostgres() ? postgres().hasSecret() : SECRET.matcher(url).find();
    }

    private Address postgres() {
        return Address.parse(option, url);
    }

    /**
     * @param defaults the driver's parameters, unless the address has them
     * @throws SQLException also if there is no driver, naming the one that is missing
     */
    public Connection connect(Map<String, String> defaults) throws SQLException {
        return connect(defaults, DriverPlugins.NONE);
    }

    /** The same for a task. */
    public Connection connect(Map<String, String> defaults, DriverPlugins plugins) throws SQLException {
        Properties properties = new Properties();
        if (!user.isEmpty()) {
            properties.setProperty("user", user);
            properties.setProperty("password", password);
        }
        if (isPostgres()) {
            properties.putAll(defaults);
            properties.putAll(postgres().others());
            properties.putAll(postgres().login());
            // Not through DriverManager, which asks every driver of the JVM and looks at the caller's class loader.
            return new org.postgresql.Driver().connect(postgres().url(), properties);
        }
        defaults.forEach((name, value) -> {
            if (!url.contains(name + "=")) {
                properties.setProperty(name, value);
            }
        });
        return plugins.driver(url, address()).connect(url, properties);
    }

    /** Whether the address begins with one of these, behind {@code jdbc:}. */
    public boolean isOf(String... products) {
        for (String product : products) {
            if (url.startsWith("jdbc:" + product + ":")) {
                return true;
            }
        }
        return false;
    }
}
