package io.millrace.sql.postgres;

import io.millrace.database.sql.DatabaseUrl;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/**
 * A PostgreSQL database and how to log in.
 *
 * @param jdbcUrl without the user and the password
 */
public record Database(String jdbcUrl, String user, String password) {

    /**
     * The connector setting with the OID of a sink's table, or with {@code topic:oid} for each table of a source.
     * Connectors that an earlier release created lack it.
     */
    public static final String TABLE_OIDS = "millrace.owner.table.oids";

    /** The rest of such a password would not be masked in the statement's text. */
    private static final Pattern UNESCAPED_PASSWORD = Pattern.compile("[?&]password=[^&]*[\\s;',)@]");

    /** @throws SqlException that does not repeat the URL, which holds a password */
    public static Database parse(String url) {

        if (!url.startsWith("postgres")) {
            throw SqlException.unsupported("a URL that does not start with postgresql://");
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

    private static SqlException invalid() {
        return SqlState.INVALID_PARAMETER_VALUE.error(
                "the URL needs a user, a host and a database, and takes no variables; in the password, write %40 for"
                        + " @, %2F for /, %3F for ?, %23 for # and %25 for %, and escape all punctuation after password=");
    }

    /** What runs on a connection. */
    interface Work<T> {
        T run(Sql sql) throws SQLException;
    }

    <T> T use(Work<T> work) {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "user",
                user,
                "password",
                password,
                "connectTimeout",
                "10",
                "socketTimeout",
                "60",
                "ApplicationName",
                "Millrace SQL"));
        try (Connection connection = new org.postgresql.Driver().connect(jdbcUrl, settings)) {
            if (connection == null) {
                throw invalid();
            }
            return work.run(new Sql(connection));
        } catch (SQLException e) {
            SqlState state = Stream.of(SqlState.INSUFFICIENT_PRIVILEGE, SqlState.INVALID_SCHEMA_NAME)
                    .filter(known -> known.code().equals(e.getSQLState()))
                    .findFirst()
                    .orElse(SqlState.CONNECTION_FAILURE);
            throw new SqlException(state, "database " + this + ": " + e.getMessage(), e);
        }
    }

    /** The host, port and name. */
    @Override
    public String toString() {
        return jdbcUrl.replaceFirst("^jdbc:postgresql://([^?]*).*", "$1");
    }
}
