package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.SqlConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/** The tables and views of {@code data/sql-views.sql}, on nodes and in PostgreSQL. */
final class SqlViews {

    private static final String ORACLE = "; -- as ";

    private final SqlConnection postgres;
    private final List<String> definitions;
    private int round;

    SqlViews(SqlConnection postgres) throws IOException, SQLException {
        this(postgres, ".*");
    }

    /** @param pattern of the statements to run */
    SqlViews(SqlConnection postgres, String pattern) throws IOException, SQLException {
        this.postgres = postgres;
        this.definitions = lines("sql-views.sql").stream()
                .filter(line -> line.matches(pattern))
                .toList();
        for (String line : definitions) {
            postgres.run(
                    line.contains(ORACLE)
                            ? line.split(ORACLE)[1]
                            : line.replaceAll("MATERIALIZED |WITH \\(partitions = \\d\\)", ""));
        }
    }

    private static List<String> lines(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/data", file)).stream()
                .filter(line -> !line.startsWith("--"))
                .toList();
    }

    void create(SqlConnection sql) throws SQLException {
        for (String line : definitions) {
            sql.run(line.split(ORACLE)[0]);
        }
    }

    /** Makes the next round of changes in PostgreSQL, and on the node if one is given. */
    void change(SqlConnection... nodes) throws IOException, SQLException {
        for (String line : lines("sql-changes.sql")) {
            String statement = line.replace("@", Integer.toString(round));
            postgres.run(statement);
            for (SqlConnection node : nodes) {
                node.run(statement);
            }
        }
        round++;
    }

    void assertExact(SqlConnection sql) throws SQLException {
        sql.run("FLUSH");
        for (String line : definitions) {
            if (line.startsWith("CREATE MATERIALIZED VIEW")) {
                String query = "TABLE " + line.split(" ")[3];
                assertThat(sql.run(query)).as("%s after round %d", query, round).isEqualTo(postgres.run(query));
            }
        }
        assertThat(sql.run("SHOW MATERIALIZED VIEWS"))
                .as("no late or bad rows")
                .allMatch(row -> row.matches(".*\\|0\\|0\\|[^|]*(\\|\\w+)?"));
    }
}
