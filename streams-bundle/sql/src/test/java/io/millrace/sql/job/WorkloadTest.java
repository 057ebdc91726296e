package io.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.SqlException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs written queries once and as views under changes and kills. What is not rejected must equal PostgreSQL's answer. */
@Tag(Suite.SEEDED)
class WorkloadTest {

    private static final int PHASES = 3;

    /** The clock of the views starts among the times of the rows. */
    private static final Instant START = Instant.parse("2024-01-01T12:00:00Z");

    @TempDir
    static Path directory;

    private static EmbeddedPostgres server;
    private static Connection postgres;

    private final List<String> rejectedQueries = new ArrayList<>();
    private final List<String> rejectedViews = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @BeforeAll
    static void startPostgres() throws Exception {
        server = EmbeddedPostgres.start(directory.resolve("postgres"));
        postgres = DriverManager.getConnection(server.url(), "postgres", "");
        RandomChanges.query(postgres, "SET jit = off; SET TimeZone = 'UTC'; SET synchronous_commit = off");
    }

    @AfterAll
    static void stopPostgres() throws SQLException {
        postgres.close();
        server.close();
    }

    /** The queries were written without regard to what is supported. Do not adapt them. */
    @Test
    void mostEverydayQueriesRunAndAreAcceptedAsViews() throws SQLException {
        int queries = compare("shop", "queries.sql");
        assertThat(queries).isEqualTo(200);
        System.out.printf(
                "Of %d everyday queries, %d run and %d are accepted as views%n",
                queries, queries - rejectedQueries.size(), queries - rejectedViews.size());
        rejectedViews.forEach(System.out::println);
        assertThat(rejectedQueries).hasSizeLessThanOrEqualTo(queries * 5 / 100);
        assertThat(rejectedViews).hasSizeLessThanOrEqualTo(queries * 15 / 100);
    }

    @Test
    void aScalarSubqueryWithSeveralRowsMakesABadRowUntilItHasOne() throws SQLException {
        Random random = new Random(Seed.get());
        try (SimulatedCluster cluster = cluster(random)) {
            Workload workload = new Workload("shop", random, postgres, cluster);
            String query = "SELECT id, (SELECT amount FROM payments WHERE order_id = o.id) FROM orders o";
            String payments = " WHERE (SELECT count(*) FROM payments WHERE order_id = o.id) ";
            cluster.execute("CREATE MATERIALIZED VIEW v AS " + query);
            for (int phase = 0; phase < PHASES; phase++) {
                workload.change();
                cluster.settle(0.01);
                assertThat(cluster.rows("v")).isEqualTo(expected(query + payments + "<= 1"));
                assertThat(cluster.problems("v").badRows())
                        .isEqualTo(expected("SELECT id FROM orders o" + payments + "> 1")
                                .size());
                assertThat(cluster.problems("v").lastError()).startsWith("21000");
            }
        }
    }

    @Test
    void correlatedSubqueriesAreMaintained() throws SQLException {
        compare("shop", "subqueries.sql");
        assertThat(rejectedViews).isEmpty();
        assertThat(rejectedQueries).isEmpty();
    }

    @Test
    void theQueriesOfTpcHAreMaintained() throws SQLException {
        assertThat(compare("tpch", "queries.sql")).isEqualTo(22);
        assertThat(rejectedViews).isEmpty();
        assertThat(rejectedQueries).isEmpty();
    }

    private static SimulatedCluster cluster(Random random) {
        SimulatedCluster cluster =
                new SimulatedCluster(random, new StateSpace(directory.resolve("state"), Long.MAX_VALUE));
        cluster.advanceClock(START.toEpochMilli() - cluster.now());
        return cluster;
    }

    /** Returns the number of queries. */
    private int compare(String name, String file) throws SQLException {
        List<String> queries = Workload.lines(name + "/" + file);
        Random random = new Random(Seed.get());
        try (SimulatedCluster cluster = cluster(random)) {
            Workload workload = new Workload(name, random, postgres, cluster);
            Map<String, String> views = new LinkedHashMap<>();
            for (String query : queries) {
                runOnce(cluster, query);
                try {
                    cluster.execute("CREATE MATERIALIZED VIEW v" + views.size() + " AS " + query);
                    views.put("v" + views.size(), query);
                } catch (SqlException e) {
                    rejectedViews.add(e.getMessage() + ": " + query);
                }
            }
            for (int phase = 0; phase < PHASES; phase++) {
                workload.change();
                cluster.advanceClock(Duration.ofDays(17L << phase).toMillis());
                cluster.settle(0.01);
                for (Map.Entry<String, String> view : views.entrySet()) {
                    softly.assertThat(cluster.rows(view.getKey()))
                            .as("the view %s", view.getValue())
                            .isEqualTo(expected(at(cluster.now(), view.getValue())));
                    softly.assertThat(cluster.problems(view.getKey()))
                            .as(view.getValue())
                            .isEqualTo(Problems.NONE);
                }
                softly.assertAll();
            }
        }
        return queries.size();
    }

    private void runOnce(SimulatedCluster cluster, String query) throws SQLException {
        List<String> before = expected(query);
        try {
            // A query may read the date, which may change meanwhile.
            softly.assertThat(cluster.query(query)).as(query).isIn(before, expected(query));
        } catch (SqlException e) {
            rejectedQueries.add(e.getMessage() + ": " + query);
        }
    }

    /** PostgreSQL's clock cannot be set, so it gets the time as a constant. */
    private static String at(long millis, String query) {
        String now = "(timestamptz '" + Instant.ofEpochMilli(millis) + "')";
        return query.replaceAll("\\bage\\((\\w+)\\)", "age(current_date, $1)")
                .replace("now()", now)
                .replace("current_date", now + "::date");
    }

    private static List<String> expected(String query) throws SQLException {
        return RandomChanges.query(postgres, query);
    }
}
