package io.millrace.itest.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ConnectWorker;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.TopicTail;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * On an Apache Kafka broker, Millrace replaces a stock Kafka Connect worker, using that worker's properties file, and
 * is replaced by it again.
 */
@Tag(Suite.COMPAT)
class OnYourKafkaIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int TASKS = 9;

    private static KafkaPeer kafka;

    @TempDir
    Path directory;

    @BeforeAll
    static void startKafka(@TempDir Path home) throws Exception {
        kafka = KafkaPeer.format(home.resolve("kafka"));
        kafka.start();
    }

    @AfterAll
    static void stopKafka() throws InterruptedException {
        kafka.close();
    }

    /** Appends numbered lines to a file, and as many rows to a table, until it is closed. */
    private static final class Load implements AutoCloseable {

        private final Path file;
        private final Connection database;
        private final CountDownLatch stop = new CountDownLatch(1);
        private final Thread thread;

        Load(Path file, Connection database) {
            this.file = file;
            this.database = database;
            this.thread = Thread.ofPlatform().unstarted(this::run);
        }

        void start() {
            thread.start();
        }

        private void run() {
            try (PreparedStatement row = database.prepareStatement("INSERT INTO entries VALUES (?, 1)")) {
                for (int number = 0; !stop.await(5, TimeUnit.MILLISECONDS); number++) {
                    Files.writeString(
                            file, "line " + number + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                    row.setInt(1, number);
                    row.execute();
                }
            } catch (IOException | SQLException e) {
                throw new IllegalStateException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() throws InterruptedException {
            stop.countDown();
            thread.join();
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(String description, BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(description).isLessThan(end);
            Pause.aMoment();
        }
    }

    /** Waits until the current owner of the connectors delivers new records. */
    private static void awaitGrowth(Path delivered, TopicTail captured) {
        int lines = lines(delivered).size();
        int rows = captured.size();
        await(
                "the sink continues after " + lines + " lines",
                () -> lines(delivered).size() > lines + 50);
        await("the CDC connector continues after " + rows + " rows", () -> captured.size() > rows + 50);
    }

    /** {@code -Dmillrace.changes=} sets how often the connectors move to Millrace and back. */
    @Test
    @Tag(Suite.E2E)
    void connectorsResumeFromTheirOffsetsInBothDirections() throws Exception {
        Path source = directory.resolve("source.txt");
        Path delivered = directory.resolve("delivered.txt");
        Path plugins = Files.createDirectories(directory.resolve("plugins"));
        Result unpacked = Result.of(
                TIMEOUT,
                List.of(
                        "tar",
                        "-xzf",
                        Path.of("target/plugins/debezium-connector-postgres-plugin.tar.gz")
                                .toAbsolutePath()
                                .toString(),
                        "-C",
                        plugins.toString()),
                Map.of());
        assertThat(unpacked.exitCode()).as(unpacked.output()).isZero();
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection database = DriverManager.getConnection(postgres.url(), "postgres", "")) {
            try (Statement statement = database.createStatement()) {
                statement.execute("CREATE TABLE entries (id int PRIMARY KEY, amount int)");
            }
            try (Load load = new Load(source, database);
                    TopicTail captured = new TopicTail(kafka.bootstrap(), "shop.public.entries")) {
                ConnectWorker worker = ConnectWorker.start(
                        directory,
                        kafka.bootstrap(),
                        Path.of("target/plugins/connect-file.jar"),
                        true,
                        "plugin.discovery=service_load\noffset.flush.interval.ms=1000");
                try (worker) {
                    putAll(worker, source, delivered, postgres.port());
                    // Existing rows are read in a snapshot, which Debezium restarts if it is interrupted.
                    await("the CDC connector is streaming", () -> isStreaming(database));
                    load.start();
                    awaitGrowth(delivered, captured);
                }
                for (int change = Integer.getInteger("millrace.changes", 1); change > 0; change--) {
                    try (Millrace millrace = Millrace.start(
                            directory.resolve("data"),
                            "--connect-distributed",
                            worker.properties().toString())) {
                        assertThat(millrace.output())
                                .contains("do not apply to Millrace and are ignored: plugin.discovery");
                        awaitGrowth(delivered, captured);
                    }
                    try (Millrace withoutWorkerFile = Millrace.fork(directory.resolve("data"), "start")) {
                        assertThat(withoutWorkerFile.exitCode(TIMEOUT)).isEqualTo(1);
                        assertThat(withoutWorkerFile.output())
                                .contains(kafka.bootstrap(), "--connect-distributed " + worker.properties());
                    }
                    try (ConnectWorker again = worker.again()) {
                        awaitGrowth(delivered, captured);
                        if (change == 1) {
                            load.close();
                            await(
                                    "everything is delivered",
                                    () -> lines(delivered)
                                            .contains(lines(source).getLast()));
                            await(
                                    "everything is captured",
                                    () -> captured.last()
                                            .contains("\"id\":" + (lines(source).size() - 1) + ","));
                        }
                    }
                }
            }
        }
        assertThat(TopicTail.committed(kafka.bootstrap(), "lines")).isEqualTo(lines(source));
        assertThat(TopicTail.committed(kafka.bootstrap(), "shop.public.entries").stream()
                        .map(OnYourKafkaIT::id)
                        .toList())
                .isEqualTo(IntStream.range(0, lines(source).size()).boxed().toList());
        assertThat(lines(delivered)).containsAll(lines(source));
    }

    private static boolean isStreaming(Connection database) {
        try (Statement statement = database.createStatement();
                ResultSet slots = statement.executeQuery(
                        "SELECT 1 FROM pg_replication_slots WHERE active AND confirmed_flush_lsn IS NOT NULL")) {
            return slots.next();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int id(String event) {
        return Integer.parseInt(event.replaceFirst(".*\"after\":\\{\"id\":(\\d+),.*", "$1"));
    }

    private static void putAll(ConnectWorker worker, Path source, Path delivered, int postgres) throws Exception {
        String strings = "\"value.converter\": \"org.apache.kafka.connect.storage.StringConverter\"";
        Map<String, String> configs = Map.of(
                "in", """
                    {"connector.class": "FileStreamSource", "file": "%s", "topic": "lines", "exactly.once.support": "required", %s}\
                    """.formatted(source, strings), "out", """
                        {"connector.class": "FileStreamSink", "file": "%s", "topics": "lines", %s}\
                        """.formatted(delivered, strings), "rows", """
                            {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput", "topic.prefix": "shop", "database.hostname": "127.0.0.1",
                             "database.port": "%d", "database.user": "postgres", "database.password": "none", "database.dbname": "postgres", "exactly.once.support": "required",
                             "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false"}\
                            """.formatted(
                                postgres));
        for (Map.Entry<String, String> config : configs.entrySet()) {
            assertThat(worker.send("PUT", "/connectors/" + config.getKey() + "/config", config.getValue())
                            .statusCode())
                    .isEqualTo(201);
        }
    }

    private static String connectorsOrError(Millrace millrace) {
        try {
            return millrace.get("/connectors").toString();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anUnrelatedTopicIsReportedAndNotWrittenTo() throws Exception {
        TopicPartition customers = new TopicPartition("customers", 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", kafka.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("customers", 1, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("customers", "ada", "London")).get();
            try (Millrace millrace = Millrace.fork(
                    directory.resolve("data"),
                    "start",
                    "--kafka",
                    kafka.bootstrap(),
                    "--set",
                    "config.storage.topic=customers")) {
                millrace.await(
                        "the cleanup policy to be reported",
                        TIMEOUT,
                        () -> connectorsOrError(millrace)
                                .contains("customers (config.storage.topic) has cleanup.policy=delete"));
                ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "customers");
                admin.incrementalAlterConfigs(Map.of(
                                topic,
                                List.of(new AlterConfigOp(
                                        new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET))))
                        .all()
                        .get();
                millrace.await(
                        "the unexpected content to be reported",
                        TIMEOUT,
                        () -> connectorsOrError(millrace)
                                .contains("contains unrelated records, such as key ada at offset 0"));
            }
            assertThat(admin.listOffsets(Map.of(customers, OffsetSpec.latest()))
                            .partitionResult(customers)
                            .get()
                            .offset())
                    .isEqualTo(1);
        }
    }

    /** Of three nodes, the leader is suspended, resumed and stopped. Then another node is killed. */
    @Test
    void onlyTasksOfALeavingOrJoiningNodeMoveAndNoneRunsTwice() throws Exception {
        DiaryConnectors connectors = new DiaryConnectors(directory);
        String[] options = {
            "start",
            "--kafka",
            kafka.bootstrap(),
            "--set",
            "group.id=pauses",
            "--set",
            "session.timeout.ms=6000",
            "--plugins",
            Files.createDirectories(directory.resolve("plugins")).toString()
        };
        Files.move(connectors.jar("diary"), directory.resolve("plugins/diary.jar"));
        try (Millrace first = Millrace.fork(directory.resolve("first"), options)) {
            first.awaitReady();
            try (Millrace second = Millrace.fork(directory.resolve("second"), options);
                    Millrace third = Millrace.fork(directory.resolve("third"), options)) {
                connectors.source(first, "reads", "\"tasks.max\": \"" + TASKS + "\", \"pause.ms\": \"20\",");
                second.awaitReady();
                third.awaitReady();
                Assignment all = Assignment.await(connectors, second, first, second, third);
                String before = lastStatus();
                first.signal("STOP");
                Assignment others = Assignment.await(connectors, second, second, third);
                others.assertMoved(all, first);
                second.await(
                        "the connector to run on another node",
                        TIMEOUT,
                        () -> !lastStatus().equals(before) && lastStatus().contains("RUNNING"));
                String after = lastStatus();
                first.signal("CONT");
                Assignment again = Assignment.await(connectors, second, first, second, third);
                again.assertMoved(others, second, third);
                // After it has stopped, the old leader cannot write any more connector statuses.
                first.terminate(TIMEOUT);
                assertThat(lastStatus()).isEqualTo(after);
                Assignment without = Assignment.await(connectors, second, second, third);
                without.assertMoved(again, first);
                third.kill();
                Assignment.await(connectors, second, second).assertMoved(without, third);
            }
        }
        Map<String, List<String>> counted = TopicTail.committed(kafka.bootstrap(), "reads").stream()
                .collect(Collectors.groupingBy(line -> line.substring(0, line.indexOf(':'))));
        assertThat(counted).hasSize(TASKS);
        counted.forEach((task, lines) -> assertThat(lines)
                .isEqualTo(IntStream.range(0, lines.size())
                        .mapToObj(number -> task + ":" + number)
                        .toList()));
    }

    /**
     * The assignment of tasks to workers.
     *
     * @param starts how often each task has been started
     */
    private record Assignment(List<String> workers, List<Long> starts) {

        /** @param nodes the nodes that must together run all tasks */
        static Assignment await(DiaryConnectors connectors, Millrace observer, Millrace... nodes) {
            List<String> workers = new ArrayList<>();
            observer.await("all tasks run on " + nodes.length + " nodes", TIMEOUT, () -> {
                workers.clear();
                try {
                    observer.get("/connectors/reads/status")
                            .path("tasks")
                            .forEach(task -> workers.add(task.path("state").asText() + " "
                                    + task.path("worker_id").asText()));
                } catch (IOException e) {
                    return false;
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
                return workers.size() == TASKS
                        && Set.copyOf(workers)
                                .equals(Stream.of(nodes)
                                        .map(Assignment::running)
                                        .collect(Collectors.toSet()));
            });
            return new Assignment(
                    List.copyOf(workers),
                    IntStream.range(0, TASKS)
                            .mapToObj(task -> connectors.starts("reads", "task " + task))
                            .toList());
        }

        private static String running(Millrace node) {
            return "RUNNING " + node.url().substring("http://".length());
        }

        /** @param from the only nodes whose tasks may have moved; a moved task must have started exactly once more */
        void assertMoved(Assignment before, Millrace... from) {
            Set<String> left = Stream.of(from).map(Assignment::running).collect(Collectors.toSet());
            for (int task = 0; task < TASKS; task++) {
                boolean moved = !workers.get(task).equals(before.workers.get(task));
                assertThat(!moved || left.contains(before.workers.get(task)))
                        .as("task %d moves from %s to %s", task, before.workers.get(task), workers.get(task))
                        .isTrue();
                assertThat(starts.get(task))
                        .as("starts of task %d", task)
                        .isEqualTo(before.starts.get(task) + (moved ? 1 : 0));
            }
        }
    }

    /** Returns the last status record of the connector "reads", or an empty string if there is none. */
    private static String lastStatus() {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", kafka.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor("pauses-status").stream()
                    .map(info -> new TopicPartition(info.topic(), info.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
            String last = "";
            while (endOffsets.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    last = "status-connector-reads".equals(record.key()) ? record.value() : last;
                }
            }
            return last;
        }
    }
}
