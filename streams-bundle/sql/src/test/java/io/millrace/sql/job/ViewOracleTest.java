package io.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.sql.dataflow.DataflowText;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.SqlException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares random views under random changes and kills with PostgreSQL's answers to the same queries. */
@Tag(Suite.SEEDED)
class ViewOracleTest {

    private static final int VIEWS_PER_ROUND = 20;
    private static final int PHASES = 3;

    @TempDir
    static Path directory;

    private static EmbeddedPostgres server;
    private static Connection postgres;

    @BeforeAll
    static void startPostgres() throws Exception {
        server = EmbeddedPostgres.start(directory.resolve("postgres"));
        postgres = DriverManager.getConnection(server.url(), "postgres", "");
        RandomChanges.query(postgres, "SET jit = off");
    }

    @AfterAll
    static void stopPostgres() throws SQLException {
        postgres.close();
        server.close();
    }

    @Test
    void viewsEqualPostgresAtRest() throws SQLException {
        compare(Seed.get(), 40);
    }

    @Test
    @Tag(Suite.SEARCH)
    void thousandsOfViewsEqualPostgresAtRest() throws SQLException {
        compare(Seed.get() + 1_000_000, Integer.getInteger("views", 2000));
    }

    @Test
    void everyResultOfATransactionalViewIsThatOfACommit() throws SQLException {
        compareEpochs(Seed.get(), 3);
    }

    @Test
    @Tag(Suite.SEARCH)
    void everyResultIsThatOfACommitForHundredsOfSeeds() throws SQLException {
        compareEpochs(Seed.get() + 1_000_000, Integer.getInteger("seeds", 500));
    }

    @Test
    void everyResultOfAViewWithTheClockIsThatOfACommitAtOneInstant() throws SQLException {
        compareClocks(Seed.get(), 4);
    }

    @Test
    @Tag(Suite.SEARCH)
    void viewsWithTheClockEqualPostgresForHundredsOfSeeds() throws SQLException {
        compareClocks(Seed.get() + 1_000_000, Integer.getInteger("seeds", 500));
    }

    private void compareClocks(long seed, int rounds) throws SQLException {
        int results = 0;
        for (int round = 0; round < rounds; round++) {
            Random random = new Random(new SplittableRandom(seed * 10_000 + round).nextLong());
            try (Connection session = DriverManager.getConnection(server.url(), "postgres", "");
                    SimulatedCluster cluster = new SimulatedCluster(
                            random, new StateSpace(directory.resolve("state"), round % 48 == 5 ? 0 : Long.MAX_VALUE))) {
                results += new ClockRound(random, session, cluster).run(round % 2 == 0 ? 1 : 3, round % 4 != 3);
            }
        }
        assertThat(results).isGreaterThan(50 * rounds);
    }

    private void compareEpochs(long seed, int rounds) throws SQLException {
        int results = 0;
        for (int round = 0; round < rounds; round++) {
            Random random = new Random(new SplittableRandom(seed * 10_000 + round).nextLong());
            try (SimulatedCluster cluster = new SimulatedCluster(
                    random, new StateSpace(directory.resolve("state"), round % 48 == 2 ? 0 : Long.MAX_VALUE))) {
                results += new EpochRound(random, postgres, cluster).run(round % 2 == 0 ? 1 : 6);
            }
        }
        assertThat(results).isGreaterThan(20 * rounds);
    }

    private void compare(long seed, int views) throws SQLException {
        int kills = 0;
        for (int round = 0; round < views / VIEWS_PER_ROUND; round++) {
            // Some rounds have no heap for state, and keep all of it in RocksDB. The gate plays rounds 0 and 1.
            StateSpace space = new StateSpace(directory.resolve("state"), round % 24 == 1 ? 0 : Long.MAX_VALUE);
            Random random = new Random(new SplittableRandom(seed * 10_000 + round).nextLong());
            try (SimulatedCluster cluster = new SimulatedCluster(random, space)) {
                cluster.advanceRecords = 1 + round % 3 * 10;
                compareRound(random, cluster, round % 2 == 0 ? 1 : 6);
                kills += cluster.kills;
            }
        }
        assertThat(kills).isGreaterThan(views / 10);
    }

    private void compareRound(Random random, SimulatedCluster cluster, int partitions) throws SQLException {
        RandomChanges changes = new RandomChanges(random, postgres, cluster, partitions);
        changes.apply(random.nextInt(40));
        List<RandomViews.View> views = new ArrayList<>();
        for (int i = 0; i < VIEWS_PER_ROUND; i++) {
            views.add(create(random, cluster, "v" + i));
        }
        for (int phase = 1; phase <= PHASES; phase++) {
            changes.apply(40);
            if (phase == PHASES) {
                changes.finish();
            }
            cluster.settle(0.03);
            for (int i = 0; i < views.size(); i++) {
                RandomViews.View view = views.get(i);
                if (!view.closing() || phase == PHASES) {
                    assertThat(cluster.rows("v" + i))
                            .as(
                                    "%s%n%s",
                                    view.query(),
                                    String.join("\n", new DataflowText(cluster.dataflow("v" + i)).lines()))
                            .isEqualTo(RandomChanges.query(postgres, view.oracle()));
                    assertThat(cluster.problems("v" + i)).as(view.query()).isEqualTo(Problems.NONE);
                }
            }
        }
    }

    private static RandomViews.View create(Random random, SimulatedCluster cluster, String name) {
        RandomViews generator = new RandomViews(random);
        RandomViews.View view = generator.next();
        if (random.nextInt(8) == 0) {
            String inner = generator.query(2);
            String outer = "SELECT y.b, count(*) c, max(x.n) m FROM @ x LEFT JOIN t1 y ON x.a = y.a GROUP BY 1";
            execute(cluster, "CREATE MATERIALIZED VIEW " + name + "_inner AS " + inner);
            view = new RandomViews.View(
                    outer.replace("@", name + "_inner"), outer.replace("@", "(" + inner + ")"), false);
        }
        execute(
                cluster,
                "CREATE MATERIALIZED VIEW " + name
                        + (random.nextInt(5) == 0 ? " WITH (partitions = " + (1 + random.nextInt(3)) + ")" : "")
                        + " AS " + view.query());
        return view;
    }

    private static void execute(SimulatedCluster cluster, String sql) {
        try {
            cluster.execute(sql);
        } catch (SqlException e) {
            throw new AssertionError(e.getMessage() + ": " + sql, e);
        }
    }
}
