package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.postgres.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A session on a node or on PostgreSQL, through PostgreSQL's JDBC driver. */
public record SqlConnection(Connection jdbc) implements AutoCloseable {

    public static final Duration LIMIT = Duration.ofSeconds(180);

    public static SqlConnection to(EmbeddedPostgres server, String database) throws SQLException {
        return to(server.port(), database + "?user=postgres");
    }

    /** Waits until the node listens, which is the last step of its start. */
    public static SqlConnection to(Millrace node, int port) throws SQLException {
        node.await("the SQL listener", LIMIT, () -> {
            try (SqlConnection _ = to(port, "millrace?user=test")) {
                return true;
            } catch (SQLException _) {
                return false;
            }
        });
        return to(port, "millrace?user=test");
    }

    /** @param target the database and the driver's parameters */
    public static SqlConnection to(int port, String target) throws SQLException {
        SqlConnection connection = new SqlConnection(DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/" + target + "&socketTimeout=" + LIMIT.toSeconds()));
        connection.run("SET TIME ZONE 'UTC'");
        return connection;
    }

    /** Returns the rows of the first statement in their order, with null for NULL. */
    public List<List<String>> rows(String sql) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        try (Statement statement = jdbc.createStatement()) {
            statement.setEscapeProcessing(false);
            ResultSet result = statement.execute(sql) ? statement.getResultSet() : null;
            while (result != null && result.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    values.add(result.getString(i));
                }
                rows.add(values);
            }
        }
        return rows;
    }

    /** Returns the sorted rows of the first statement, with the values of each joined by bars. */
    public List<String> run(String sql) throws SQLException {
        return rows(sql).stream().map(row -> String.join("|", row)).sorted().toList();
    }

    /** Returns the notices of a statement, each on a line. */
    public String notices(String sql) throws SQLException {
        try (Statement statement = jdbc.createStatement()) {
            statement.execute(sql);
            return Stream.iterate(statement.getWarnings(), Objects::nonNull, SQLWarning::getNextWarning)
                    .map(Throwable::getMessage)
                    .collect(Collectors.joining("\n"));
        }
    }

    /** Waits until a query returns these rows. */
    public void await(String query, List<String> expected) throws SQLException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!run(query).equals(expected) && System.nanoTime() < deadline) {
            Pause.aMoment();
        }
        assertThat(run(query)).as(query).isEqualTo(expected);
    }

    public void assertFails(String statement, String state) {
        assertThatThrownBy(() -> run(statement), "%s", statement)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
    }

    @Override
    public void close() throws SQLException {
        jdbc.close();
    }
}
