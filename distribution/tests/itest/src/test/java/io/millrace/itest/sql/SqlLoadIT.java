package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.IdempotentWriter;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever SQL's clients ask of a node with a small heap, its broker goes on. */
@Tag(Suite.TIMING)
class SqlLoadIT {

    private static final int PARTITIONS = 24;
    private static final int RECORDS = 11_040;
    private static final int SUBSCRIPTIONS = 420;
    private static final int CLIENTS_PER_QUERY = 10;
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final String OUT_OF_MEMORY = "53200";
    private static final String CANCELLED = "57014";
    private static final String OTHERS = " FROM pg_stat_activity WHERE state = 'active' AND pid <> pg_backend_pid()";

    /** Each query with its result. The last needs several times the heap. */
    private static final Map<String, Integer> QUERIES = Map.of(
            "SELECT count(*) FROM events WHERE p LIKE 'x%'", RECORDS,
            "SELECT max(n) FROM (SELECT row_number() OVER (ORDER BY p, i) n FROM events) sorted", RECORDS,
            "SELECT count(*) FROM events a JOIN events b USING (i, p)", RECORDS,
            "SELECT count(DISTINCT p || i || '-' || n) FROM events, generate_series(1, 200) n", RECORDS * 200);

    private final int port = Millrace.freePort();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private Millrace node;
    private SqlConnection operator;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = Millrace.startWith(
                Map.of("MILLRACE_OPTS", "-Xmx512m"),
                directory.resolve("data"),
                "--set",
                "sql.listen=127.0.0.1:" + port,
                "--set",
                "sql.max.connections=1000",
                "--set",
                "sql.query.cpu.percent=1");
        operator = SqlConnection.to(node, port);
    }

    @AfterEach
    void stop() throws Exception {
        try (clients;
                Millrace _ = node;
                SqlConnection _ = operator) {
            // Closes those that were started.
        }
    }

    @Test
    void aProducerLosesNothingBesideIdleSubscriptionsAndQueriesThatExceedTheHeap() throws Exception {
        createTopics();
        operator.run("CREATE SOURCE feed (i int) FROM TOPIC 'events'");
        List<Future<String>> subscriptions = new ArrayList<>();
        while (subscriptions.size() < SUBSCRIPTIONS) {
            SqlConnection session = connect();
            session.run("BEGIN; DECLARE c CURSOR FOR SUBSCRIBE feed; MOVE " + RECORDS + " c");
            subscriptions.add(clients.submit(() -> outcome(session, "FETCH c")));
        }
        operator.await("SELECT count(*)" + OTHERS, List.of(Integer.toString(SUBSCRIPTIONS)));
        processorsUsed();
        System.out.printf("%d idle subscriptions use %.2f processors%n", SUBSCRIPTIONS, processorsUsed());
        try (IdempotentWriter writer = new IdempotentWriter("w", node.bootstrap(), "payments", 1, Map.of())) {
            long began = System.nanoTime();
            Map<String, List<Future<String>>> queries = new TreeMap<>();
            QUERIES.keySet()
                    .forEach(query -> queries.put(query, startAll(CLIENTS_PER_QUERY, () -> outcome(connect(), query))));
            for (String query : queries.keySet()) {
                List<String> outcomes = results(queries.get(query));
                System.out.println(query + ": " + outcomes);
                assertThat(outcomes).isSubsetOf(QUERIES.get(query).toString(), OUT_OF_MEMORY);
            }
            writer.stop();
            System.out.printf(
                    "%d records were acknowledged in %d s%n",
                    writer.acknowledgedCount(),
                    Duration.ofNanos(System.nanoTime() - began).toSeconds());
            assertThat(writer.failures()).isEmpty();
            assertThat(writer.acknowledgedCount()).isPositive().isEqualTo(writer.sent());
            assertThat(operator.run("SELECT count(*) FROM payments")).containsExactly(Integer.toString(writer.sent()));
        }
        operator.run("SELECT pg_cancel_backend(pid)" + OTHERS);
        assertThat(results(subscriptions)).containsOnly(CANCELLED);
        assertThat(outcome(connect(), "SELECT count(*) FROM events a JOIN events b USING (i, p)"))
                .isEqualTo(Integer.toString(RECORDS));
        assertThat(node.output()).doesNotContain("OutOfMemoryError", "no virtual thread was scheduled");
    }

    @Test
    void longStatementsStayWithinTheirShareOfTheProcessors() throws Exception {
        List<Future<String>> queries =
                startAll(8, () -> outcome(connect(), "SELECT count(*) FROM generate_series(1, 9000000000000)"));
        operator.await("SELECT count(*)" + OTHERS, List.of("8"));
        // The compiler is busy at first.
        node.await("the use of one processor", SqlConnection.LIMIT, () -> processorsUsed() < 1.3);
        operator.run("SELECT pg_cancel_backend(pid)" + OTHERS);
        assertThat(results(queries)).containsOnly(CANCELLED);
    }

    private void createTopics() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", node.bootstrap());
        try (Admin admin = Admin.create(settings);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(
                            new NewTopic("events", PARTITIONS, (short) 1), new NewTopic("payments", 1, (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(
                        "events", i % PARTITIONS, null, "{\"i\": %d, \"p\": \"%s\"}".formatted(i, "x".repeat(1000))));
            }
        }
    }

    private List<Future<String>> startAll(int count, Callable<String> client) {
        return Stream.generate(() -> clients.submit(client)).limit(count).toList();
    }

    private static List<String> results(List<Future<String>> futures) throws Exception {
        List<String> results = new ArrayList<>();
        for (Future<String> future : futures) {
            results.add(future.get());
        }
        return results;
    }

    private SqlConnection connect() throws SQLException {
        SqlConnection session = SqlConnection.to(port, "millrace?user=test");
        session.jdbc().setNetworkTimeout(Runnable::run, (int) (5 * SqlConnection.LIMIT.toMillis()));
        return session;
    }

    /** Returns the only value of a query, or its SQLSTATE, and closes the session. */
    private static String outcome(SqlConnection session, String query) {
        try (session) {
            return session.run(query).getFirst();
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private double processorsUsed() {
        ProcessHandle process = ProcessHandle.of(node.pid()).orElseThrow();
        Duration before = process.info().totalCpuDuration().orElseThrow();
        long began = System.nanoTime();
        while (System.nanoTime() - began < PERIOD.toNanos()) {
            Pause.aMoment();
        }
        return (double) process.info()
                        .totalCpuDuration()
                        .orElseThrow()
                        .minus(before)
                        .toNanos()
                / (System.nanoTime() - began);
    }
}
