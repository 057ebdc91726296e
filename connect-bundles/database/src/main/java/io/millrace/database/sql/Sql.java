package io.millrace.database.sql;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A JDBC connection with helper methods. For one thread, except {@link #abort}. */
public final class Sql implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Sql.class);
    private static final int MYSQL_LOCK_WAIT_TIMEOUT = 1205;

    private final Connection connection;

    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    public interface Visitor {
        void visit(ResultSet row) throws SQLException;
    }

    public interface Work {
        void run() throws SQLException;
    }

    public Sql(Connection connection) {
        this.connection = connection;
    }

    public Connection connection() {
        return connection;
    }

    /** Executes the statement verbatim, without parameter markers or JDBC escapes. */
    public void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        }
    }

    public int update(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, parameters)) {
            return statement.executeUpdate();
        }
    }

    public void each(String sql, Visitor visitor, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, parameters);
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                visitor.visit(rows);
            }
        }
    }

    public <T> List<T> list(String sql, Reader<T> reader, Object... parameters) throws SQLException {
        List<T> list = new ArrayList<>();
        each(sql, row -> list.add(reader.read(row)), parameters);
        return list;
    }

    public <T> Optional<T> first(String sql, Reader<T> reader, Object... parameters) throws SQLException {
        List<T> values = list(sql, reader, parameters);
        return values.isEmpty() ? Optional.empty() : Optional.ofNullable(values.getFirst());
    }

    /** @return the first column of the first row; null if there is none */
    public String text(String sql, Object... parameters) throws SQLException {
        return first(sql, row -> row.getString(1), parameters).orElse(null);
    }

    /** @return the first column of all rows */
    public List<String> texts(String sql, Object... parameters) throws SQLException {
        return list(sql, row -> row.getString(1), parameters);
    }

    /** @return false if there is no row */
    public boolean isTrue(String sql, Object... parameters) throws SQLException {
        return first(sql, row -> row.getBoolean(1), parameters).orElse(false);
    }

    /** Reads a text array; null is empty. */
    public static List<String> array(ResultSet row, int column) throws SQLException {
        Array array = row.getArray(column);
        return array == null ? List.of() : List.of((String[]) array.getArray());
    }

    private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    /** Runs the work in the open transaction, which stays usable if the work fails. */
    public void atomically(Work work) throws SQLException {
        Savepoint savepoint = connection.setSavepoint();
        try {
            work.run();
        } catch (SQLException | RuntimeException e) {
            try {
                connection.rollback(savepoint);
                connection.releaseSavepoint(savepoint);
            } catch (SQLException rollbackFailure) {
                throw new SQLException(e.getMessage(), "08000", rollbackFailure);
            }
            throw e;
        }
        connection.releaseSavepoint(savepoint);
    }

    /**
     * Whether a retry on a new connection may succeed: the server is down or short of resources, found a deadlock, or
     * did not grant a lock in time.
     */
    public static boolean isTransient(SQLException e) {
        return e.getSQLState() == null || e.getSQLState().matches("(08|40|53|57|58|70).*|25006") || isLockTimeout(e);
    }

    /** Whether PostgreSQL was asked to describe an object that another transaction has just dropped. */
    public static boolean isConcurrentDrop(Throwable e) {
        return e instanceof SQLException failure
                && "XX000".equals(failure.getSQLState())
                && reason(e).matches("(cache lookup failed|could not open relation with OID) .*");
    }

    public static boolean isLockTimeout(SQLException e) {
        return "55P03".equals(e.getSQLState()) || e.getErrorCode() == MYSQL_LOCK_WAIT_TIMEOUT;
    }

    /** Whether the open transaction is lost after an error of {@link #atomically}. */
    public static boolean isConnectionError(SQLException e) {
        return e.getSQLState() != null && e.getSQLState().matches("(08|57P).*");
    }

    /** Whether the server rejected a row, as opposed to the statement. */
    public static boolean isRowError(SQLException e) {
        return e.getSQLState() != null && e.getSQLState().matches("(22|23|45|54|P0|01).*");
    }

    /** Returns the first line of the message. The detail lines are omitted because they may quote a row. */
    public static String reason(Throwable e) {
        String message = e.getMessage() == null || e instanceof Error ? e.toString() : e.getMessage();
        return message.lines().findFirst().orElse("").replaceFirst("^(ERROR: |FATAL: |\\(conn=\\d+\\) )", "");
    }

    /** Aborts the connection, even while another thread uses it. */
    public void abort() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            LOG.debug("could not abort a connection: {}", reason(e));
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.debug("could not close a connection: {}", reason(e));
        }
    }
}
