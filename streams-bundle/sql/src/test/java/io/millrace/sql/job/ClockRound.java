package io.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Ticks;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.plan.Exprs;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Runs views with the current time while rows change, tasks are killed, and the clock jumps in both directions. */
final class ClockRound {

    /** Shortly before changes of the zone's offset, and before the end of a month that follows a shorter one. */
    private static final List<List<String>> STARTS = List.of(
            List.of("Europe/Berlin", "2030-03-30T22:00:00Z"),
            List.of("Europe/Berlin", "2030-10-26T22:00:00Z"),
            List.of("America/Havana", "2030-11-03T02:00:00Z"),
            List.of("UTC", "2030-03-29T22:00:00Z"));

    /** {@code @} is a time of the row. */
    private static final List<String> CONDITIONS = List.of(
            "@ > now() - interval '1 day'",
            "@ >= current_timestamp - interval '1 month'",
            "@ <= now()",
            "@ < current_date",
            "@::date = current_date",
            "@ >= date_trunc('month', now())",
            "date_trunc('hour', @) <> date_trunc('hour', now())",
            "now() - @ < interval '1 hour'",
            "@ + interval '2 hours' > localtimestamp",
            "@ BETWEEN now() - interval '3 hours' AND now()",
            "@ NOT BETWEEN current_date - 1 AND current_date",
            "(@ > now() + interval '1 hour' OR @ < now() - interval '1 day 2 hours' OR x.a = 1)",
            "@ > now() - x.a * interval '1 day'",
            "extract(epoch FROM now() - @) / 60 < 90",
            "current_date - @::date <= 1",
            "extract(dow FROM @) = extract(dow FROM now())",
            "to_char(@, 'YYYY-MM') = to_char(current_date, 'YYYY-MM')",
            "@ > (now() AT TIME ZONE 'Asia/Tokyo') - interval '9 hours'",
            "coalesce(@, now()) < '2030-03-31'",
            "now() < '2030-03-31 01:30+00'");

    /** {@code ?} is a condition on {@code x}. */
    private static final List<String> QUERIES = List.of(
            "SELECT id, a FROM t0 x WHERE ?",
            "SELECT a, b FROM t1 x WHERE b <> 2 AND ? AND ?",
            "SELECT a, count(*), min(b) FROM t0 x WHERE ? GROUP BY 1",
            "SELECT b, count(*) FILTER (WHERE ?) c, sum(CASE WHEN ? THEN a END) s FROM t1 x GROUP BY 1",
            "SELECT * FROM (SELECT a, max(ts) ts FROM t2 GROUP BY 1) x WHERE ?",
            "SELECT id, CASE WHEN ? THEN 'new' ELSE 'old' END, current_date - ts::date age FROM t2 x",
            "SELECT x.id, y.id other FROM t0 x JOIN t1 y ON x.b = y.b AND (y.a = 2 OR ?)",
            "SELECT x.id, y.id other FROM t0 x LEFT JOIN t1 y ON x.b = y.b AND ?",
            "SELECT x.id, y.id other FROM t1 y FULL JOIN t2 x ON x.b = y.b AND ? AND y.ts < now()",
            "SELECT id FROM t1 y WHERE NOT EXISTS (SELECT 1 FROM t0 x WHERE x.b = y.b AND ?)",
            "SELECT id, rank() OVER (ORDER BY ?, a) FROM t1 x",
            "SELECT id FROM t0 x ORDER BY ?, id LIMIT 3");

    private static final List<String> TABLES = List.of("t0", "t1", "t2");

    private final Random random;
    private final Connection postgres;
    private final SimulatedCluster cluster;
    private final Map<String, String> oracles = new TreeMap<>();
    /** The number of each commit, by the offsets at which it ends. PostgreSQL has a copy of the tables for each. */
    private final List<Map<String, Long>> commits = new ArrayList<>();

    private final Map<String, Long> reached = new HashMap<>();
    private int results;

    ClockRound(Random random, Connection postgres, SimulatedCluster cluster) {
        this.random = random;
        this.postgres = postgres;
        this.cluster = cluster;
    }

    /** Returns the number of results that were compared. */
    int run(int partitions, boolean transactional) throws SQLException {
        List<String> start = STARTS.get(random.nextInt(STARTS.size()));
        cluster.advanceClock(Instant.parse(start.getLast()).toEpochMilli() - cluster.now());
        cluster.execute("SET TIME ZONE '" + start.getFirst() + "'");
        RandomChanges.query(postgres, "SET TIME ZONE '" + start.getFirst() + "'");
        RandomChanges changes = new RandomChanges(random, postgres, cluster, transactional ? 1 : partitions);
        changes.rowTime = () -> "timestamp '" + start.getLast() + "' + interval '" + 30 * (random.nextInt(60) - 10)
                + " minutes' - interval '"
                + List.of("0", "0", "1 day", "1 month").get(random.nextInt(4)) + "'";
        RandomChanges.query(postgres, "DROP TABLE IF EXISTS versions");
        RandomChanges.query(postgres, "CREATE TEMP TABLE versions (name text, version int, LIKE t0)");
        cluster.transactional = transactional;
        cluster.onResult = this::check;
        createViews(partitions);
        long latest = cluster.now();
        for (int transaction = 0; transaction < 24; transaction++) {
            changes.apply(transaction == 0 ? 40 : random.nextInt(6));
            cluster.run(0.02, random.nextInt(20));
            commit();
            long minutes =
                    random.nextInt(8) == 0 ? -90 : List.of(0, 30, 30, 60, 300).get(random.nextInt(5));
            cluster.advanceClock(Duration.ofMinutes(minutes).toMillis());
            cluster.run(0.02, 1 + random.nextInt(20));
            latest = Math.max(latest, cluster.now());
            if (transaction % 4 == 3) {
                cluster.advanceClock(latest - cluster.now());
                cluster.settle(0.02);
                checkAtRest();
            }
        }
        return results;
    }

    private void createViews(int partitions) {
        List<String> queries = new ArrayList<>(QUERIES);
        Collections.shuffle(queries, random);
        for (String query : queries.subList(0, 4)) {
            String filled = withConditions(query);
            create("v" + oracles.size(), partitions, filled, filled);
        }
        String inner = withConditions("SELECT id, a, ts FROM t0 x WHERE ?");
        String outer = withConditions("SELECT x.a, count(*) FROM # x JOIN t1 y USING (a) WHERE ? GROUP BY 1");
        String plain = "SELECT count(*) FROM # x";
        create("below", partitions, inner, inner);
        create("above", partitions, outer.replace("#", "below"), outer.replace("#", "(" + inner + ")"));
        create("total", partitions, plain.replace("#", "below"), plain.replace("#", "(" + inner + ")"));
    }

    private String withConditions(String query) {
        String filled = query;
        while (filled.contains("?")) {
            String condition = CONDITIONS.get(random.nextInt(CONDITIONS.size()));
            filled = filled.replaceFirst(
                    "\\?", condition.replace("@", random.nextBoolean() ? "x.ts" : "(x.ts AT TIME ZONE 'UTC')"));
        }
        return filled;
    }

    private void create(String name, int partitions, String query, String oracle) {
        cluster.execute("CREATE MATERIALIZED VIEW " + name + " WITH (partitions = " + partitions + ") AS " + query);
        oracles.put(name, oracle);
    }

    private void commit() throws SQLException {
        Map<String, Long> ends = new HashMap<>();
        for (String table : TABLES) {
            RandomChanges.query(
                    postgres, "INSERT INTO versions SELECT '" + table + "', " + commits.size() + ", * FROM " + table);
            ends.put(table, cluster.ends(table).getFirst());
        }
        commits.add(ends);
        cluster.endEpoch(TABLES);
    }

    private void check(EpochRecord.Result result) {
        Map<String, Long> ends = new HashMap<>(result.roots());
        long time = ends.remove(Ticks.ID);
        assertThat(time).isGreaterThanOrEqualTo(reached.getOrDefault(result.topic(), 0L));
        reached.put(result.topic(), time);
        int commit = Exprs.map(commits, all -> all.entrySet().containsAll(ends.entrySet()))
                .indexOf(true);
        assertThat(commit).isNotNegative();
        compare(result.topic(), result.ends(), commit, time);
    }

    private void checkAtRest() {
        for (String view : oracles.keySet()) {
            compare(view, cluster.ends(view), commits.size() - 1, cluster.now());
            assertThat(cluster.problems(view)).isEqualTo(Problems.NONE);
        }
    }

    private void compare(String view, List<Long> ends, int commit, long time) {
        String now = "(timestamptz '" + Instant.ofEpochMilli(time) + "')";
        String query = "WITH "
                + String.join(
                        ", ",
                        Exprs.map(
                                TABLES,
                                table -> table + " AS (SELECT * FROM versions WHERE name = '" + table
                                        + "' AND version = " + commit + ")"))
                + " "
                + oracles.get(view)
                        .replaceAll("now\\(\\)|current_timestamp", now)
                        .replace("current_date", now + "::date")
                        .replace("localtimestamp", now + "::timestamp");
        try {
            assertThat(cluster.rows(view, ends)).as(query).isEqualTo(RandomChanges.query(postgres, query));
        } catch (SQLException e) {
            throw new AssertionError(query, e);
        }
        results++;
    }
}
