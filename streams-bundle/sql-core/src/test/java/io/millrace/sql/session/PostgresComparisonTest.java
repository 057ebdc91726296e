package io.millrace.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Millrace answers as a real PostgreSQL does, or says that it does not support the statement. {@code -Dsql.oracle=JDBC_URL}
 * uses a running server with the C locale in place of the embedded one.
 */
@Tag(Suite.SEEDED)
class PostgresComparisonTest {

    private static final int BATCH = 500;
    private static final String EVALUATE = """
        create function pg_temp.evaluate(query text) returns text language plpgsql as $$
        declare result text;
        begin execute query into result; return result;
        exception when others then return 'ERROR ' || sqlstate;
        end $$\
        """;

    /** Hides a constant from PostgreSQL's planner. */
    private static final String OPAQUE =
            "create function pg_temp.opaque(value anyelement) returns anyelement language plpgsql as 'begin return"
                    + " value; end'";

    private static EmbeddedPostgres server;
    private static Connection postgres;

    private final Session session = new MemoryBackend().session();
    private final Random random = new Random(Seed.get());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        String url = System.getProperty("sql.oracle");
        server = url == null ? EmbeddedPostgres.start(directory) : null;
        postgres = DriverManager.getConnection(
                (url == null ? server.url() : url) + "?user=postgres&preferQueryMode=simple");
    }

    @AfterAll
    static void stop() throws SQLException {
        try (EmbeddedPostgres _ = server;
                Connection _ = postgres) {
            // Either may be null.
        }
    }

    @BeforeEach
    void reset() {
        Stream.of("discard temp", "set time zone 'UTC'", "set jit = off", EVALUATE, OPAQUE)
                .forEach(sql -> assertThat(ask(sql, false)).doesNotStartWith(Verdicts.ERROR));
    }

    @Test
    void randomExpressionsHaveTheSameTypeAndText() throws SQLException {
        compareExpressions(Seed.count(1000));
    }

    @Test
    @Tag(Suite.COMPAT)
    void manyRandomExpressionsHaveTheSameTypeAndText() throws SQLException {
        compareExpressions(100_000);
    }

    @Test
    void aNegatedLiteralKeepsItsTypeWhenConstantsAreHidden() {
        for (String literal : List.of("(-9223372036854775808)", "(-2147483648)", "2147483648", "5::int8")) {
            for (String marked : List.of("(- «" + literal + "»)", "(- (- «" + literal + "»))")) {
                String query = typeAndText(RandomText.plain(marked));
                String expected = evaluate(query);
                assertThat(evaluate(typeAndText(hideConstants(marked)))).isEqualTo(expected);
                assertThat(MemoryBackend.lines(session, query)).containsExactly(expected);
            }
        }
    }

    @Test
    void randomQueriesReturnTheSameRows() {
        compareQueries(Seed.count(1000) / 10);
    }

    @Test
    @Tag(Suite.COMPAT)
    void manyRandomQueriesReturnTheSameRows() {
        compareQueries(5000);
    }

    @Test
    void chosenStatementsHaveTheSameColumnsRowsAndErrors() {
        Verdicts verdicts = new Verdicts();
        for (String sql : RandomText.read("statements.sql")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("--"))
                .toList()) {
            verdicts.add(
                    sql,
                    ask(
                            sql.replace("create table", "create temp table").replace("create view", "create temp view"),
                            true),
                    () -> answer(sql, true));
        }
        verdicts.check("statements", 0.4);
        assertThat(verdicts.otherError).isEmpty();
        assertThat(verdicts.unsupported).isEmpty();
    }

    /** PostgreSQL parses a whole request before it divides by zero. */
    @Test
    void onlyWhatPostgresqlCannotParseIsASyntaxError() {
        SoftAssertions softly = new SoftAssertions();
        for (String line : RandomText.read("rejected.txt").lines().skip(1).toList()) {
            String[] parts = line.split(" -- ");
            boolean valid = ask("select 1 / 0; " + parts[0], false).equals(Verdicts.ERROR + "22012");
            softly.assertThat(valid).as(line).isEqualTo(parts.length > 1);
            Throwable thrown = catchThrowable(() -> session.parse(parts[0]));
            softly.assertThat(thrown instanceof SqlException e ? e.state().code() + " " + e.getMessage() : "")
                    .as(line)
                    .startsWith(parts.length > 1 ? "0A000 " + parts[1] + " is not supported" : "42601");
        }
        softly.assertAll();
    }

    private void compareExpressions(int count) throws SQLException {
        RandomText generator = new RandomText("expressions.txt", random);
        Verdicts verdicts = new Verdicts();
        for (int batch = 0; batch * BATCH < count; batch++) {
            both("set time zone " + (batch % 4 == 1 ? "'Europe/Berlin'" : "'UTC'"));
            List<String> expressions = Stream.generate(() -> generator.nextMarked(2 + random.nextInt(3)))
                    .limit(BATCH)
                    .toList();
            String[] queries = expressions.stream()
                    .map(expression -> typeAndText(RandomText.plain(expression)))
                    .toArray(String[]::new);
            try (PreparedStatement statement =
                    postgres.prepareStatement("select pg_temp.evaluate(q) from unnest(?::text[]) q")) {
                statement.setArray(1, postgres.createArrayOf("text", queries));
                ResultSet results = statement.executeQuery();
                for (int i = 0; results.next(); i++) {
                    String query = queries[i];
                    String unfolded = typeAndText(hideConstants(expressions.get(i)));
                    verdicts.add(
                            RandomText.plain(expressions.get(i)),
                            results.getString(1),
                            () -> evaluate(unfolded),
                            () -> MemoryBackend.lines(session, query).getFirst());
                }
            }
        }
        verdicts.check("expressions", 0.7);
    }

    /** PostgreSQL's parser applies minus signs to a literal before it chooses the type, so they are hidden with it. */
    private static String hideConstants(String marked) {
        String signed = marked.replaceAll("\\(- «([-( ]*\\d+\\)*)»\\)", "«(- $1)»");
        if (!signed.equals(marked)) {
            return hideConstants(signed);
        }
        return marked.replace("«", "pg_temp.opaque(").replace("»", ")");
    }

    private static String typeAndText(String expression) {
        return "select format('%s %L', pg_typeof(v), v) from (select " + expression + " v) s";
    }

    private static String evaluate(String query) {
        try (PreparedStatement statement = postgres.prepareStatement("select pg_temp.evaluate(?)")) {
            statement.setString(1, query);
            ResultSet results = statement.executeQuery();
            return results.next() ? results.getString(1) : null;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** Each query is also planned as a materialized view, and its stored plan is run. */
    private void compareQueries(int count) {
        RandomText generator = new RandomText("queries.txt", random);
        Verdicts queries = new Verdicts();
        Verdicts views = new Verdicts();
        for (String table : List.of("r", "s", "t", "e")) {
            String definition = " table " + table + " (a int, b int, c text, d numeric(6,2))";
            ask("create temp" + definition, false);
            session.execute("create" + definition);
        }
        for (int i = 0; i < count; i++) {
            if (i % 50 == 0) {
                List.of("r", "s", "t").forEach(this::fill);
            }
            String sql = generator.next(2 + random.nextInt(3));
            String expected = ask(sql, false);
            // PostgreSQL cannot run a full join without an equality.
            if (expected.equals(Verdicts.ERROR + SqlState.FEATURE_NOT_SUPPORTED.code())) {
                continue;
            }
            queries.add(sql, expected, () -> answer(sql, false));
            views.add(sql, expected, () -> {
                List<String> names = IntStream.range(
                                0,
                                session.describe(session.parse(sql).getFirst(), List.of())
                                        .columns()
                                        .size())
                        .mapToObj(column -> "c" + column)
                        .toList();
                session.execute("create materialized view v (" + String.join(", ", names) + ") as " + sql);
                return answer("table v", false);
            });
        }
        org.junit.jupiter.api.Assertions.assertAll(
                () -> queries.check("queries", 0.95), () -> views.check("view plans", 0.6));
    }

    private void fill(String table) {
        both("delete from " + table);
        both("insert into " + table + " values "
                + Stream.generate(() -> "(%s, %s, %s, %s)"
                                .formatted(
                                        pick("0 1 1 2 3 4 null"),
                                        pick("0 1 2 2 3 null"),
                                        pick("'a' 'ab' 'b' 'abc' '' null"),
                                        pick("0.5 1 2 2.25 -3 null")))
                        .limit(3 + random.nextInt(7))
                        .collect(Collectors.joining(", ")));
    }

    private String pick(String choices) {
        return choices.split(" ")[random.nextInt(choices.split(" ").length)];
    }

    private void both(String sql) {
        assertThat(answer(sql, false)).isEqualTo(ask(sql, false));
    }

    /** @param exact whether the column names and the order of the rows count */
    private static String outcome(List<String> columns, List<String> rows, boolean exact) {
        return columns + " " + (exact ? rows : rows.stream().sorted().toList());
    }

    private String answer(String sql, boolean exact) {
        Result result = session.execute(sql);
        return outcome(
                Exprs.map(
                        result.columns(),
                        column -> (exact ? column.name() + " " : "")
                                + (column.type().array() ? "_" : "")
                                + column.type().kind().typeName()),
                MemoryBackend.lines(session, result),
                exact);
    }

    private static String ask(String sql, boolean exact) {
        List<String> columns = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        try (java.sql.Statement statement = postgres.createStatement()) {
            statement.setEscapeProcessing(false);
            ResultSet results = statement.execute(sql) ? statement.getResultSet() : null;
            for (int i = 1; results != null && i <= results.getMetaData().getColumnCount(); i++) {
                columns.add((exact ? results.getMetaData().getColumnLabel(i) + " " : "")
                        + results.getMetaData().getColumnTypeName(i));
            }
            while (results != null && results.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= columns.size(); i++) {
                    row.add(Objects.toString(results.getString(i), "NULL"));
                }
                rows.add(row.toString());
            }
        } catch (SQLException e) {
            return Verdicts.ERROR + e.getSQLState();
        }
        return outcome(columns, rows, exact);
    }
}
