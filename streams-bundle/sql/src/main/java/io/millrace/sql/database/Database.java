package io.millrace.sql.database;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.database.mysql.MysqlAddress;
import io.millrace.database.sql.DatabaseUrl;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/**
 * A PostgreSQL, MariaDB or MySQL database and how to log in.
 *
 * @param jdbcUrl without the user and the password
 */
public record Database(String jdbcUrl, String user, String password) {

    /**
     * The connector setting with the OID of a sink's table. Connectors that an earlier release created lack it.
     */
    public static final String TABLE_OIDS = "millrace.owner.table.oids";

    /** The rest of such a password would not be masked in the statement's text. */
    private static final Pattern UNESCAPED_PASSWORD = Pattern.compile("[?&]password=[^&]*[\\s;',)@]");

    /** @throws SqlException that does not repeat the URL, which holds a password */
    public static Database parse(String url) {

        if (url.matches("(?s)(mariadb|mysql)://.*")) {
            return mysql(url);
        }
        if (!url.startsWith("postgres")) {
            throw SqlException.unsupported("a URL that does not start with postgresql://, mariadb:// or mysql://");
        }
        DatabaseUrl parsed;
        try {
            parsed = DatabaseUrl.parse("the URL", url, Engine.POSTGRESQL);
        } catch (ConfigException _) {
            throw invalid();
        }
        if (!parsed.parameters().containsKey("user")
                || url.contains("${")
                || UNESCAPED_PASSWORD.matcher(url).find()) {
            throw invalid();
        } else if ((parsed.user() + parsed.password()).contains("${")) {
            throw SqlException.unsupported("a user name or password that contains ${");
        }
        String query = url.replaceFirst("^[^?]*", "").replaceAll("[?&](user|password)=[^&]*", "");
        return new Database(parsed.jdbcUrl() + query.replaceFirst("^&", "?"), parsed.user(), parsed.password());
    }

    private static Database mysql(String url) {
        try {
            MysqlAddress address = MysqlAddress.parse("the URL", url);
            Database database = new Database(
                    address.jdbcUrl(), address.url().user(), address.url().password());
            if ((database.jdbcUrl + database.user + database.password).contains("${")
                    || UNESCAPED_PASSWORD.matcher(url).find()) {
                throw invalid();
            }
            return database;
        } catch (ConfigException e) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(e.getMessage());
        }
    }

    boolean isMysql() {
        return jdbcUrl.startsWith("jdbc:mariadb:");
    }

    public String product() {
        return isMysql() ? "MySQL" : "PostgreSQL";
    }

    String name() {
        return toString().substring(toString().indexOf('/') + 1);
    }

    public SourceServer asSource() {
        return isMysql() ? new MysqlSource(this) : new SourceDatabase(this);
    }

    private static SqlException invalid() {
        return SqlState.INVALID_PARAMETER_VALUE.error(
                "the URL needs a user, a host and a database; in the password, write %40 for"
                        + " @, %2F for /, %3F for ?, %23 for # and %25 for %, and escape all punctuation after password=");
    }

    /** What runs on a connection. */
    interface Work<T> {
        T run(Sql sql) throws SQLException;
    }

    <T> T use(Work<T> work) {
        try (Link link = new Link(this)) {
            return link.use(work);
        }
    }

    /** A connection that opens on its first use, and again after an error. Thread-safe. */
    static final class Link implements AutoCloseable {
        private final Database database;
        private Sql sql;
        private boolean limitsLockWaits;
        private boolean closed;

        Link(Database database) {
            this.database = database;
        }

        synchronized <T> T use(Work<T> work) {
            try {
                if (sql == null) {
                    sql = database.connect();
                    if (limitsLockWaits) {
                        setLockTimeout(sql);
                    }
                }
                return work.run(sql);
            } catch (SQLException e) {
                // A new connection would wait for the same lock, and no lock timeout applies to that.
                if (!limitsLockWaits || !Sql.isLockTimeout(e) || !tryToRollBack()) {
                    disconnect();
                }
                SqlException failure = database.failure(e);
                throw limitsLockWaits && (Sql.isLockTimeout(e) || e.getCause() instanceof SocketTimeoutException)
                        ? new CaptureOwner.BusyException(failure.getMessage(), e)
                        : failure;
            } finally {
                if (closed) {
                    disconnect();
                }
            }
        }

        /** See {@link SourceServer#limitLockWaits}. */
        synchronized void limitLockWaits() {
            use(this::setLockTimeout);
            limitsLockWaits = true;
        }

        private Void setLockTimeout(Sql open) throws SQLException {
            open.execute(database.isMysql() ? "SET lock_wait_timeout = 1" : "SET lock_timeout = '250ms'");
            return null;
        }

        private boolean tryToRollBack() {
            try {
                if (sql != null) {
                    sql.execute("ROLLBACK");
                }
                return true;
            } catch (SQLException _) {
                return false;
            }
        }

        @Override
        public synchronized void close() {
            closed = true;
            disconnect();
        }

        private void disconnect() {
            if (sql != null) {
                sql.close();
                sql = null;
            }
        }
    }

    private Sql connect() throws SQLException {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "user",
                user,
                "password",
                password,
                "connectTimeout",
                isMysql() ? "10000" : "10",
                "socketTimeout",
                isMysql() ? "60000" : "60",
                "ApplicationName",
                "Millrace SQL"));
        Connection connection =
                (isMysql() ? MysqlAddress.driver() : new org.postgresql.Driver()).connect(jdbcUrl, settings);
        if (connection == null) {
            throw invalid();
        }
        return new Sql(connection);
    }

    private SqlException failure(SQLException e) {
        SqlState state = Stream.of(SqlState.INSUFFICIENT_PRIVILEGE, SqlState.INVALID_SCHEMA_NAME)
                .filter(known -> known.code().equals(e.getSQLState()))
                .findFirst()
                .orElse(SqlState.CONNECTION_FAILURE);
        return new SqlException(state, "database " + this + ": " + e.getMessage(), e);
    }

    /** The host, port and name. */
    @Override
    public String toString() {
        return jdbcUrl.replaceFirst("^jdbc:\\w+://([^?]*).*", "$1");
    }
}
