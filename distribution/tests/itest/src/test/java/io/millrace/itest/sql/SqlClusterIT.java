package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL on several nodes, with Millrace's broker and on Apache Kafka. */
@Tag(Suite.SEEDED)
@SeveralNodes
class SqlClusterIT {

    @TempDir
    Path directory;

    private final Random random = new Random(Seed.get());
    private final List<Node> nodes = new ArrayList<>();

    private SqlLedger ledger;

    private final class Node {
        final Path data = directory.resolve("node-" + nodes.size());
        final int kafkaPort = Millrace.freePort();
        final int sqlPort = Millrace.freePort();
        Millrace process;
        SqlConnection sql;

        void start(String... options) throws SQLException {
            List<String> all = new ArrayList<>(List.of(options));
            all.addAll(List.of("--set", "sql.listen=127.0.0.1:" + sqlPort));
            process = Millrace.startOn(kafkaPort, data, all);
            sql = SqlConnection.to(process, sqlPort);
        }
    }

    private Node add(String... options) throws SQLException {
        nodes.add(new Node());
        nodes.getLast().start(options);
        return nodes.getLast();
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (ledger != null) {
            ledger.close();
        }
        for (Node node : nodes) {
            if (node.process != null) {
                node.process.kill();
            }
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void threeNodesKeepViewsExactWhileOneIsKilled() throws Exception {
        String first = add().process.bootstrap();
        add("--join", first);
        add("--join", first);
        exercise();
    }

    @Test
    @Tag(Suite.E2E)
    @Tag(Suite.COMPAT)
    void twoNodesOnApacheKafkaKeepViewsExactWhileOneIsKilled() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            String[] options = {"--kafka", kafka.bootstrap(), "--set", "session.timeout.ms=6000"};
            add(options);
            add(options);
            assertDdlIsVisibleAtOnce(nodes.getFirst().sql, nodes.getLast().sql);
            exercise(options);
        }
    }

    /** Each read leaves metadata in the reader's cache, which the writer's next statement outdates. */
    private static void assertDdlIsVisibleAtOnce(SqlConnection writer, SqlConnection reader) throws SQLException {
        for (int round = 0; round < 5; round++) {
            assertThat(reader.run("SHOW TABLES")).isEmpty();
            assertThat(reader.run("SHOW TOPICS")).noneMatch(topic -> topic.startsWith("reused|"));
            writer.run("CREATE TABLE reused (id int PRIMARY KEY)");
            assertThat(reader.run("SHOW TOPICS")).contains("reused|1");
            reader.run("INSERT INTO reused VALUES (1)");
            writer.run("DROP TABLE reused");
            reader.run("CREATE TABLE reused (id int PRIMARY KEY)");
            writer.run("INSERT INTO reused VALUES (2)");
            assertThat(reader.run("TABLE reused")).containsExactly("2");
            writer.run("DROP TABLE reused");
        }
    }

    /** The first node is the oldest, so it leads Connect and the jobs when it is killed. */
    private void exercise(String... restartOptions) throws Exception {
        Node first = nodes.getFirst();
        Node last = nodes.getLast();
        race();
        try (SqlConnection reader = SqlConnection.to(first.process, first.sqlPort)) {
            SqlTransfers.run(reader, List.of(first.sql, last.sql), 3);
        }
        try (SqlShop shop = new SqlShop(directory);
                ExecutorService background = Executors.newVirtualThreadPerTaskExecutor()) {
            shop.createPipeline(last.sql);
            first.sql.run("CREATE INDEX ON shop.orders (customer)");
            ledger = new SqlLedger(shop, last.sql, last.sqlPort, 3);
            last.sql.run("CREATE MATERIALIZED VIEW top WITH (partitions = 6) AS " + SqlShop.TOP);
            SqlExpiry expiry = SqlExpiry.create(last.sql);
            SqlViews views = new SqlViews(shop.reports, "CREATE TABLE .*|.*partitions = [23].*");
            views.create(nodes.get(1).sql);
            views.change(first.sql);
            views.assertExact(last.sql);
            last.process.await("a view on several nodes", SqlConnection.LIMIT, () -> isSpread(last.process));
            SqlShop.assertPasswordIsHidden(last.process);

            ledger.run(random, 30);
            ledger.awaitReaders(last.process);
            ledger.beginSwap(last.sql);
            Future<?> changes = background.submit(() -> {
                ledger.transact(random, 100);
                shop.change(random, 600);
                return null;
            });
            views.change(last.sql);
            expiry.addRowsThatAreAboutToEnterAndLeave();
            first.process.kill();
            changes.get();
            views.change(last.sql);
            assertExact(shop, views, last.sql);
            expiry.awaitAndDrop();

            ledger.awaitReaders(last.process);
            ledger.run(random, 30);
            ledger.awaitReaders(last.process);
            ledger.drop(last.sql);
            first.start(restartOptions);
            shop.change(random, 200);
            views.change(first.sql);
            assertExact(shop, views, first.sql);
            shop.reports.run(
                    "CREATE TABLE empty (LIKE revenue INCLUDING ALL); DROP TABLE revenue; ALTER TABLE empty RENAME TO revenue");
            shop.assertRevenueIsExact(first.sql);
            shop.assertDropLeavesNothing(first.sql);
        }
    }

    private static void assertExact(SqlShop shop, SqlViews views, SqlConnection sql) throws SQLException {
        shop.assertRevenueIsExact(sql);
        assertThat(sql.run("TABLE top")).isEqualTo(shop.source.run(SqlShop.TOP));
        for (String condition : List.of("id < 50", "customer = 3")) {
            String query = "SELECT id, customer FROM shop.orders WHERE " + condition;
            assertThat(sql.run(query)).isEqualTo(shop.source.run(query.replace("shop.", "")));
            assertThat(sql.run("EXPLAIN " + query)).anyMatch(line -> line.contains(" by index "));
        }
        views.assertExact(sql);
    }

    private static boolean isSpread(Millrace node) {
        try {
            return node.get("/jobs")
                    .valueStream()
                    .map(job -> job.path("nodes"))
                    .mapToInt(JsonNode::size)
                    .anyMatch(count -> count > 1);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Of equal statements on all nodes at once, one succeeds, and increments are not lost. */
    private void race() throws Exception {
        assertThat(onAllNodes("CREATE TABLE counter (id int PRIMARY KEY, n int)"))
                .containsOnlyOnce("00000")
                .isSubsetOf("00000", "42P07", "55000");
        assertThat(onAllNodes("INSERT INTO counter VALUES (1, 0)"))
                .containsOnlyOnce("00000")
                .isSubsetOf("00000", "23505");
        assertThat(onAllNodes("CREATE MATERIALIZED VIEW doubled AS SELECT 2 * n AS n FROM counter"))
                .containsOnlyOnce("00000")
                .isSubsetOf("00000", "42P07", "55000");
        for (int i = 0; i < 5; i++) {
            assertThat(onAllNodes("UPDATE counter SET n = n + 1")).containsOnly("00000");
        }
        SqlConnection sql = nodes.getFirst().sql;
        sql.run("FLUSH");
        assertThat(sql.run("TABLE doubled")).containsExactly(Integer.toString(10 * nodes.size()));
        assertThat(onAllNodes("ALTER MATERIALIZED VIEW doubled RENAME TO twice"))
                .containsOnlyOnce("00000")
                .isSubsetOf("00000", "42P01", "40001");
        assertThat(onAllNodes("ALTER MATERIALIZED VIEW twice PAUSE")).containsOnly("00000");
        sql.run("UPDATE counter SET n = 1");
        assertThat(nodes.getLast().sql.notices("TABLE twice")).contains("paused");
        nodes.getLast().sql.run("ALTER MATERIALIZED VIEW twice RESUME; FLUSH");
        assertThat(sql.run("TABLE twice")).containsExactly("2");
        assertThat(onAllNodes("DROP TABLE counter CASCADE")).contains("00000").isSubsetOf("00000", "42P01");
        assertThat(sql.run("SHOW TOPICS")).noneMatch(topic -> topic.contains("counter") || topic.contains("doubled"));
    }

    /** Returns the SQLSTATE of each. */
    private List<String> onAllNodes(String statement) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<String>> calls = IntStream.range(0, nodes.size())
                    .<Callable<String>>mapToObj(i -> () -> {
                        try {
                            nodes.get(i).sql.run(statement);
                            return "00000";
                        } catch (SQLException e) {
                            return e.getSQLState().matches("42P0.|55000|23505|40001") ? e.getSQLState() : e.toString();
                        }
                    })
                    .toList();
            return threads.invokeAll(calls).stream().map(Future::resultNow).toList();
        }
    }
}
