package io.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Snapshot;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.plan.Exprs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** Runs random transactional views while transactions arrive in pieces, tasks are killed and topics are compacted. */
final class EpochRound {

    private static final String OUTER =
            "SELECT y.b, count(*) c, max(x.n) m FROM @1 x LEFT JOIN t1 y ON x.a = y.a WHERE NOT EXISTS (SELECT 1 FROM @2 z WHERE z.a = y.b + 3) GROUP BY 1";

    private final Random random;
    private final Connection postgres;
    private final SimulatedCluster cluster;
    private final Map<String, String> oracles = new TreeMap<>();
    /** PostgreSQL's rows, by epoch and view. */
    private final NavigableMap<Long, Map<String, List<String>>> expected = new TreeMap<>();

    private final Map<String, Long> reached = new HashMap<>();
    private int results;

    EpochRound(Random random, Connection postgres, SimulatedCluster cluster) {
        this.random = random;
        this.postgres = postgres;
        this.cluster = cluster;
    }

    /** Returns the number of results that were compared. */
    int run(int partitions) throws SQLException {
        RandomChanges changes = new RandomChanges(random, postgres, cluster, 1);
        cluster.transactional = true;
        cluster.onResult = this::check;
        createViews(partitions);
        for (int transaction = 0; transaction < 20; transaction++) {
            changes.apply(1 + random.nextInt(8));
            cluster.run(0.02, random.nextInt(30));
            changes.apply(random.nextInt(4));
            Map<String, List<String>> rows = new HashMap<>();
            for (String view : oracles.keySet()) {
                rows.put(view, RandomChanges.query(postgres, oracles.get(view)));
            }
            expected.put(cluster.endEpoch(RandomChanges.TABLES), rows);
            if (random.nextInt(3) == 0) {
                cluster.compact("first");
            }
        }
        cluster.settle(0.02);
        Snapshot last = cluster.timeline()
                .latest(Exprs.concat(List.copyOf(oracles.keySet()), RandomChanges.TABLES))
                .orElseThrow();
        assertThat(last.epoch()).isEqualTo(expected.lastKey());
        for (String view : oracles.keySet()) {
            assertThat(cluster.rows(view))
                    .as(oracles.get(view))
                    .isEqualTo(expected.lastEntry().getValue().get(view));
            assertThat(cluster.problems(view)).isEqualTo(Problems.NONE);
        }
        return results;
    }

    private void createViews(int partitions) {
        RandomViews generator = new RandomViews(random);
        String first = generator.query(2);
        String second = generator.query(1);
        create("first", partitions, first, first);
        create("second", 1, second, second);
        create(
                "above",
                partitions,
                OUTER.replace("@1", "first").replace("@2", "second"),
                OUTER.replace("@1", "(" + first + ")").replace("@2", "(" + second + ")"));
        for (int i = 0; i < 4; i++) {
            RandomViews.View view = generator.next();
            create("v" + i, partitions, view.query(), view.oracle());
        }
    }

    private void create(String name, int partitions, String query, String oracle) {
        cluster.execute("CREATE MATERIALIZED VIEW " + name + " WITH (partitions = " + partitions + ") AS " + query);
        if (cluster.dataflow(name).isTransactional()) {
            oracles.put(name, oracle);
        }
    }

    private void check(EpochRecord.Result result) {
        String view = result.topic();
        assertThat(result.epoch()).isGreaterThanOrEqualTo(reached.getOrDefault(view, 0L));
        reached.put(view, result.epoch());
        assertThat(cluster.rows(view, result.ends()))
                .as("%s at epoch %d", oracles.get(view), result.epoch())
                .isEqualTo(expected.get(result.epoch()).get(view));
        results++;
    }
}
