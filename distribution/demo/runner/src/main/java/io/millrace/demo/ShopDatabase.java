package io.millrace.demo;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The shop's PostgreSQL database: the captured tables and the one that comes back.
 *
 * @param url      a {@code jdbc:postgresql:} address
 * @param user     never null
 * @param password may be empty
 */
record ShopDatabase(String url, String user, String password) {

    private static final String SCHEMA = """
            CREATE TABLE IF NOT EXISTS customers (
                id bigint PRIMARY KEY, name text NOT NULL, city text NOT NULL);
            CREATE TABLE IF NOT EXISTS orders (
                id bigint PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers, amount_cents bigint NOT NULL,
                status text NOT NULL, placed_at timestamptz NOT NULL);
            CREATE TABLE IF NOT EXISTS order_stats (
                customer_id bigint, window_start timestamptz, window_end timestamptz, customer_name text,
                orders bigint, amount_cents bigint, PRIMARY KEY (customer_id, window_start%s));
            ALTER TABLE customers REPLICA IDENTITY FULL;
            ALTER TABLE orders REPLICA IDENTITY FULL;
            """;
    private static final String MARK = "made by millrace demo";
    private static final Map<String, String> COLUMNS = Map.of(
            "customers", "id, name, city",
            "orders", "id, customer_id, amount_cents, status, placed_at",
            "order_stats", "customer_id, window_start, window_end, customer_name, orders, amount_cents");

    /**
     * Reads a user's address: {@code jdbc:postgresql://...} or {@code postgresql://user:password@host:port/db}.
     *
     * @throws IllegalArgumentException naming what is wrong with it
     */
    static ShopDatabase at(String address) {
        String plain = address.startsWith("jdbc:") ? address.substring("jdbc:".length()) : address;
        java.net.URI uri;
        try {
            uri = java.net.URI.create(plain);
        } catch (IllegalArgumentException e) {
            throw malformed();
        }
        if (uri.getHost() == null || uri.getPath() == null || uri.getPath().length() < 2
                || !("postgresql".equals(uri.getScheme()) || "postgres".equals(uri.getScheme()))) {
            throw malformed();
        }
        String[] login = uri.getRawUserInfo() == null ? new String[] {"postgres"} : uri.getRawUserInfo().split(":", 2);
        String user = decoded(login[0]);
        String password = login.length > 1 ? decoded(login[1]) : "";
        List<String> settings = new ArrayList<>();
        for (String parameter : uri.getRawQuery() == null ? new String[0] : uri.getRawQuery().split("&")) {
            if (parameter.startsWith("user=")) {
                user = decoded(parameter.substring("user=".length()));
            } else if (parameter.startsWith("password=")) {
                password = decoded(parameter.substring("password=".length()));
            } else {
                settings.add(parameter);
            }
        }
        int port = uri.getPort() < 0 ? 5432 : uri.getPort();
        return new ShopDatabase("jdbc:postgresql://" + uri.getHost() + ":" + port + uri.getRawPath() + (settings.isEmpty() ? "" : "?" + String.join("&", settings)), user,
                password);
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The address is not repeated: it holds the password. */
    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("--postgres is not a valid PostgreSQL URL; use postgresql://user:password@host:port/database, "
                + "with %40 for @ and %23 for # in the password");
    }

    Connection connect() throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", user);
        login.setProperty("password", password);
        login.setProperty("connectTimeout", "5");
        login.setProperty("ApplicationName", "millrace-demo");
        return DriverManager.getConnection(url, login);
    }

    /**
     * Creates the tables that are missing, and says what the server lacks; tables of others are left alone.
     *
     * @param sql whether a SQL sink writes the totals, which needs the whole key of its view as the primary key
     */
    void prepare(boolean sql) throws SQLException {
        try (Connection connection = connect(); Statement statement = connection.createStatement()) {
            try (ResultSet level = statement.executeQuery("SHOW wal_level")) {
                level.next();
                // PostgreSQL 19 goes over to logical by itself.
                if (!"logical".equals(level.getString(1)) && !(connection.getMetaData().getDatabaseMajorVersion() >= 19 && "replica".equals(level.getString(1)))) {
                    throw new SQLException("PostgreSQL at " + url + " has wal_level=" + level.getString(1)
                            + ", which does not support CDC; run ALTER SYSTEM SET wal_level = logical and restart it");
                }
            }
            try (ResultSet role = statement.executeQuery(
                    "SELECT rolreplication OR rolsuper OR EXISTS (SELECT 1 FROM pg_roles r WHERE r.rolname = 'rds_replication' AND pg_has_role(r.oid, 'MEMBER')), "
                            + "quote_ident(rolname) FROM pg_roles WHERE rolname = current_user")) {
                role.next();
                if (!role.getBoolean(1)) {
                    throw new SQLException("user " + user + " of " + url + " lacks the REPLICATION privilege; run ALTER ROLE " + role.getString(2) + " REPLICATION");
                }
            }
            List<String> made = new ArrayList<>();
            for (Map.Entry<String, String> table : COLUMNS.entrySet()) {
                if (!isThere(statement, table.getKey(), table.getValue())) {
                    made.add(table.getKey());
                }
            }
            statement.execute(SCHEMA.formatted(sql ? ", window_end, customer_name" : ""));
            for (String table : made) {
                statement.execute("COMMENT ON TABLE " + table + " IS '" + MARK + "'");
            }
        }
    }

    /**
     * Drops the tables that the demo has made.
     *
     * @return statements that take away what is still there of it; empty if nothing is
     */
    List<String> clear(String connector) throws SQLException {
        try (Connection connection = connect(); Statement statement = connection.createStatement()) {
            for (String table : List.of("order_stats", "orders", "customers")) {
                if (!rows(statement, "SELECT 1 WHERE obj_description(to_regclass('" + table + "'), 'pg_class') = '" + MARK + "'").isEmpty()) {
                    statement.execute("DROP TABLE " + table);
                }
            }
            String made = " LIKE 'millrace\\_" + connector.replace("-", "\\_") + "%'";
            List<String> left = new ArrayList<>();
            rows(statement, "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND slot_name" + made)
                    .forEach(slot -> left.add("SELECT pg_drop_replication_slot('" + slot + "')"));
            rows(statement, "SELECT pubname FROM pg_publication WHERE pubname" + made).forEach(publication -> left.add("DROP PUBLICATION " + publication));
            return left;
        }
    }

    /** Changes when the tables are dropped and created again. */
    String tablesId() throws SQLException {
        try (Connection connection = connect(); Statement statement = connection.createStatement()) {
            return rows(statement, "SELECT 'orders'::regclass::oid").getFirst();
        }
    }

    private static List<String> rows(Statement statement, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet row = statement.executeQuery(query)) {
            while (row.next()) {
                rows.add(row.getString(1));
            }
        }
        return rows;
    }

    /** @throws SQLException if the database has a table of the same name that is somebody's */
    private boolean isThere(Statement statement, String table, String columns) throws SQLException {
        try (ResultSet there = statement.executeQuery("SELECT to_regclass('" + table + "') IS NOT NULL")) {
            there.next();
            if (!there.getBoolean(1)) {
                return false;
            }
        }
        try {
            statement.executeQuery("SELECT " + columns + " FROM " + table + " LIMIT 0").close();
            return true;
        } catch (SQLException e) {
            throw new SQLException("the table " + table + " at " + url + " is not the demo's (" + e.getMessage().lines().findFirst().orElse("")
                    + "); use an empty database for --postgres", e);
        }
    }

    boolean hasSlotOf(String connector) throws SQLException {
        try (Connection connection = connect(); Statement statement = connection.createStatement()) {
            return rows(statement, "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()").stream()
                    .anyMatch(slot -> slot.startsWith("millrace_" + connector.replace('-', '_')));
        }
    }

    void clearStats() throws SQLException {
        try (Connection connection = connect(); Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM order_stats");
        }
    }

    /** Returns the {@code postgresql://} URL with the user, and with the password or a mask in its place. */
    String address(boolean withPassword) {
        String login = encoded(user) + (password.isEmpty() ? "" : ":" + (withPassword ? encoded(password) : "****"));
        return url.substring("jdbc:".length()).replace("//", "//" + login + "@");
    }

    /** The file that the demo's connector configurations refer to. */
    Properties properties() {
        Properties properties = new Properties();
        properties.setProperty("jdbc.url", url);
        properties.setProperty("user", user);
        properties.setProperty("password", password);
        properties.setProperty("cdc.url", address(true));
        return properties;
    }
}
