package io.millrace.itest.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The JDBC source reads a table under concurrent transactions of varying length, while the node is killed repeatedly.
 * Each committed row must be read exactly once. {@code -Dmillrace.table.rows=} sets the initial number of rows, and
 * {@code -Dmillrace.table.kills=} the number of kills.
 */
@Tag(Suite.FAULTS)
class TableSourceIT {

    private static final int ROWS = Integer.getInteger("millrace.table.rows", 3_000);
    private static final int KILLS = Integer.getInteger("millrace.table.kills", 3);
    private static final int WRITERS = 3;
    private static final int ROWS_BETWEEN_KILLS = 200;
    private static final int ROLLED_BACK = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final TopicPartition TOPIC = new TopicPartition("db-orders", 0);

    private final BitSet read = new BitSet();
    private final List<Integer> duplicates = new ArrayList<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    @TempDir
    private Path directory;

    @Test
    @Tag(Suite.E2E)
    void eachRowArrivesExactlyOnceDespiteKills() throws Exception {
        long seed = Seed.get();
        System.out.println("seed " + seed);
        int port = Millrace.freePort();
        Path data = directory.resolve("data");
        Millrace millrace = null;
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection database = connect(postgres)) {
            execute(database, "CREATE TABLE orders (id bigserial PRIMARY KEY, what text NOT NULL)");
            execute(
                    database,
                    "INSERT INTO orders (what) SELECT 'there before ' || n FROM generate_series(1, " + ROWS + ") n");
            List<Thread> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                Random random = new Random(seed + i);
                writers.add(Thread.ofPlatform().name("writer " + i).start(() -> write(postgres, random)));
            }
            millrace = Millrace.startOn(port, data);
            create(millrace, postgres);
            long start = System.nanoTime();
            try (KafkaConsumer<String, String> consumer = reader(millrace.bootstrap())) {
                for (int kill = 1; kill <= KILLS; kill++) {
                    readUntil(consumer, Math.max(ROWS / (KILLS + 1) * kill, read.cardinality() + ROWS_BETWEEN_KILLS));
                    millrace.kill();
                    millrace = Millrace.startOn(port, data);
                }
                readUntil(consumer, ROWS);
                System.out.printf(
                        "%d rows in %d s with %d kills%n",
                        read.cardinality(),
                        Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                        KILLS);
                stopped = true;
                for (Thread writer : writers) {
                    writer.join();
                }
                // Any duplicate arrives before this last row.
                int last = number(database, "INSERT INTO orders (what) VALUES ('the last') RETURNING id");
                while (!read.get(last)) {
                    readUntil(consumer, read.cardinality() + 1);
                }
            }
            assertThat(failures).isEmpty();
            assertThat(duplicates).as("duplicate rows").isEmpty();
            assertThat(read).as("rows that were read").isEqualTo(committed(database));
        } finally {
            stopped = true;
            if (millrace != null) {
                millrace.close();
            }
        }
    }

    private void write(EmbeddedPostgres postgres, Random random) {
        try (Connection connection = connect(postgres)) {
            connection.setAutoCommit(false);
            while (!stopped) {
                for (int row = random.nextInt(5); row >= 0; row--) {
                    execute(connection, "INSERT INTO orders (what) VALUES ('new')");
                    LockSupport.parkNanos(random.nextLong(Duration.ofMillis(random.nextInt(ROLLED_BACK) == 0 ? 200 : 20)
                            .toNanos()));
                }
                if (random.nextInt(ROLLED_BACK) == 0) {
                    connection.rollback();
                } else {
                    connection.commit();
                }
            }
        } catch (SQLException e) {
            failures.add(e);
        }
    }

    private static void create(Millrace millrace, EmbeddedPostgres postgres) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(millrace.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC.topic(), 1, (short) 1)))
                    .all()
                    .get();
        }
        millrace.awaitPlugin("jdbc");
        millrace.send("POST", "/connectors", """
            {"name": "orders", "config": {"connector.class": "io.millrace.jdbc.JdbcSourceConnector", "connection.url": "%s", "connection.user": "postgres",
             "mode": "incrementing", "table.whitelist": "orders", "topic.prefix": "db-", "poll.interval.ms": "50", "exactly.once.support": "required",
             "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false"}}\
            """.formatted(postgres.url()));
    }

    private static KafkaConsumer<String, String> reader(String bootstrap) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                ClientSettings.of(
                        bootstrap,
                        Map.of(
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                "none",
                                "request.timeout.ms",
                                "5000")),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(TOPIC));
        consumer.seek(TOPIC, 0);
        return consumer;
    }

    private void readUntil(KafkaConsumer<String, String> consumer, int rows) throws IOException {
        long last = System.nanoTime();
        while (read.cardinality() < rows) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                int id = JSON.readTree(record.value()).path("id").asInt();
                if (read.get(id)) {
                    duplicates.add(id);
                }
                read.set(id);
                last = System.nanoTime();
            }
            if (System.nanoTime() - last > TIMEOUT.toNanos()) {
                throw new AssertionError("no row for " + TIMEOUT + ", after " + read.cardinality() + " of " + rows);
            }
        }
    }

    private static BitSet committed(Connection database) throws SQLException {
        BitSet rows = new BitSet();
        try (Statement statement = database.createStatement();
                ResultSet result = statement.executeQuery("SELECT id FROM orders")) {
            while (result.next()) {
                rows.set(result.getInt(1));
            }
        }
        return rows;
    }

    private static Connection connect(EmbeddedPostgres postgres) throws SQLException {
        return DriverManager.getConnection(postgres.url(), "postgres", "");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int number(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            result.next();
            return result.getInt(1);
        }
    }
}
