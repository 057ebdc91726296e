package io.millrace.database.mysql;

import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The settings and privileges that matter for reading a server's binary log.
 *
 * @param grants the output of {@code SHOW GRANTS}
 * @param account the user's account as the server resolves it
 */
public record MysqlServer(Map<String, String> variables, List<String> grants, String account) {

    private static final int PRIVILEGE_MISSING = 1227;
    private static final String VARIABLES = """
        SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version', 'log_bin', 'binlog_format', 'binlog_row_image', 'gtid_mode',
          'binlog_expire_logs_seconds', 'expire_logs_days', 'log_bin_compress', 'binlog_row_value_options',
          'binlog_transaction_compression', 'log_slave_updates', 'lower_case_table_names', 'innodb_native_foreign_keys')\
        """;

    public static MysqlServer read(Sql sql) throws SQLException {
        Map<String, String> variables = new TreeMap<>();
        sql.each(VARIABLES, row -> variables.put(row.getString(1).toLowerCase(Locale.ROOT), row.getString(2)));
        return new MysqlServer(variables, sql.texts("SHOW GRANTS"), sql.text("SELECT current_user()"));
    }

    /**
     * Returns the settings that keep whole rows out of the log, each with its fix.
     *
     * @param compression the variable of the kind of compression that the reader does not support
     */
    public List<String> problems(String compression) {
        List<String> problems = new ArrayList<>();
        if (!"ON".equalsIgnoreCase(variables.get("log_bin"))) {
            problems.add(
                    "the server's binary log is disabled; add log_bin=ON under [mysqld] in its configuration and restart it");
        }
        require("binlog_format", "ROW", "contains statements instead of rows", problems);
        require("binlog_row_image", "FULL", "does not contain all columns of a row", problems);
        require("binlog_row_value_options", "", "contains only parts of changed JSON values", problems);
        require(compression, "OFF", "is compressed", problems);
        return problems;
    }

    private void require(String name, String value, String effect, List<String> problems) {
        if (!variables.getOrDefault(name, value).equalsIgnoreCase(value)) {
            problems.add("the binlog " + effect + " (" + name + "=" + variables.get(name) + "); run SET GLOBAL " + name
                    + " = '" + value + "', set the same in the server's configuration, and reconnect the applications");
        }
    }

    /** The query for the log's current file, offset and database filters. */
    public String statusQuery() {
        return variables.get("version").matches("(5|8\\.[01])\\..*|.*MariaDB.*")
                ? "SHOW MASTER STATUS"
                : "SHOW BINARY LOG STATUS";
    }

    /** Returns a test for the databases whose changes are logged. All pass for a user who may not read the log. */
    public Predicate<String> loggedDatabases(Sql sql) throws SQLException {
        try {
            return sql.first(statusQuery(), row -> filter(row.getString(3), row.getString(4)))
                    .orElse(_ -> true);
        } catch (SQLException e) {
            if (e.getErrorCode() == PRIVILEGE_MISSING) {
                return _ -> true;
            }
            throw e;
        }
    }

    /** The server consults {@code binlog_ignore_db} only if there is no {@code binlog_do_db}. */
    private Predicate<String> filter(String only, String ignored) {
        return database -> only.isEmpty() ? !contains(ignored, database) : contains(only, database);
    }

    private boolean contains(String list, String database) {
        boolean exact = "0".equals(variables.get("lower_case_table_names"));
        return list.matches((exact ? "" : "(?iu)") + "(.*,)?" + Pattern.quote(database) + "(,.*)?");
    }

    public static String notLogged(String database) {
        return "binlog_do_db or binlog_ignore_db keeps the database " + database
                + " out of the binary log; change that setting and restart the server. Changes made until then need a new snapshot";
    }

    /** Returns the statement that gives the user these privileges. */
    public String grant(String privileges, String on) {
        return "GRANT " + privileges + " ON " + on + " TO '" + account.replaceFirst("@(?=[^@]*$)", "'@'") + "'";
    }

    /** @param locks whether the snapshot takes a lock */
    public List<String> missingPrivileges(boolean locks) {
        List<String> missing = new ArrayList<>();
        // SHOW GRANTS does not list the privileges of roles, so the check is skipped for a user with a role.
        if (grants.stream().allMatch(grant -> grant.contains(" ON ")) && !hasPrivilege("ALL PRIVILEGES")) {
            if (!hasPrivilege("REPLICATION SLAVE")) {
                missing.add("REPLICATION SLAVE");
            }
            if (!hasPrivilege("REPLICATION CLIENT") && !hasPrivilege("BINLOG MONITOR") && !hasPrivilege("SUPER")) {
                missing.add("REPLICATION CLIENT");
            }
            if (locks && !hasPrivilege("RELOAD") && grants.stream().noneMatch(grant -> grant.contains("LOCK TABLES"))) {
                missing.add("RELOAD");
            }
        }
        return missing;
    }

    private boolean hasPrivilege(String privilege) {
        return grants.stream()
                .anyMatch(grant -> grant.contains(" ON *.* ")
                        && grant.substring(0, grant.indexOf(" ON ")).matches("GRANT (.*, )?" + privilege + "(,.*)?"));
    }

    /** How long the server keeps its binary log; zero if until it is purged. */
    public Duration retention() {
        long seconds = Long.parseLong(variables.getOrDefault("binlog_expire_logs_seconds", "0"));
        return seconds > 0
                ? Duration.ofSeconds(seconds)
                : Duration.ofSeconds((long) (Double.parseDouble(variables.getOrDefault("expire_logs_days", "0"))
                        * Duration.ofDays(1).toSeconds()));
    }

    /** Returns a number that orders the places in one server's binlog. */
    public static long position(String file, long offset) {
        return (Long.parseLong(file.substring(file.lastIndexOf('.') + 1)) << Integer.SIZE) + offset;
    }
}
