package io.millrace.itest.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.Measured;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of reader gets the committed records of a tiered topic on a secured node, across an outage of the store. */
@Tag(Suite.E2E)
class TieredReadsIT {

    private static final TopicPartition EVENTS = new TopicPartition(Measured.EVENTS, 0);
    private static final int TRANSACTIONS = 12;
    private static final Duration POLL = Duration.ofMillis(50);
    /** Every third transaction is aborted. */
    private static final List<String> COMMITTED = IntStream.range(0, TRANSACTIONS)
            .filter(n -> n % 3 != 0)
            .mapToObj(TieredReadsIT::value)
            .toList();

    @TempDir
    Path directory;

    private final int sqlPort = Millrace.freePort();

    private static String value(int n) {
        return "{\"n\": " + n + "}";
    }

    @Test
    void aConsumerAQueueJobsAndSqlWaitForTheStoreAndThenReadEverything() throws Exception {
        Path store = directory.resolve("store");
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        PluginFile.of(Measured.class).writeTo(plugins.resolve("measured-1.0.0.jar"));
        try (SecuredNode node = SecuredNode.start(
                        directory,
                        Map.of(),
                        "--plugins=" + plugins,
                        "--set=remote.storage.url=" + store,
                        "--set=sql.listen=127.0.0.1:" + sqlPort);
                Admin admin = node.admin();
                SqlConnection sql = connect(node)) {
            createTopics(admin);
            sql.run("CREATE SOURCE numbers (n int) FROM TOPIC 'events'");
            fill(node, admin);
            Path away = Files.move(store, directory.resolve("away"));

            Future<List<String>> query = inBackground(node, "SELECT sum(n) FROM numbers");
            Future<?> view = inBackground(node, "CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM numbers");
            startJob(node, "map", "millrace");
            startJob(node, "count", "kafka-streams");
            List<String> consumed = new ArrayList<>();
            List<String> received = new ArrayList<>();
            try (var consumer = consumer(node, EVENTS.topic());
                    var member = new KafkaShareConsumer<>(
                            client(node, "group.id", "workers"), new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(List.of(EVENTS.topic()));
                Runnable poll = () -> {
                    consumer.poll(POLL).forEach(record -> consumed.add(record.value()));
                    member.poll(POLL).forEach(record -> received.add(record.value()));
                };
                node.await("the finding", () -> {
                    poll.run();
                    return status(node).contains("remote read") && isRunning(node, "map") && isRunning(node, "count");
                });
                assertThat(consumed).isEmpty();
                assertThat(received).isEmpty();
                assertThat(query).isNotDone();

                Files.move(away, store);
                node.await("the records", () -> {
                    poll.run();
                    return consumed.contains(COMMITTED.getLast()) && received.contains(COMMITTED.getLast());
                });
            }

            assertThat(consumed).isEqualTo(COMMITTED);
            assertThat(received).isEqualTo(COMMITTED);
            assertThat(results(node, "map"))
                    .isEqualTo(
                            COMMITTED.stream().map(value -> value.substring(1)).toList());
            assertThat(results(node, "count")).containsOnly("1");
            assertThat(query.get()).containsExactly("48");
            view.get();
            sql.await("SELECT n FROM total", List.of("48"));
            assertThat(node.succeed("GET", "/console/data/topics/events/records", ""))
                    .contains("\"searched\":" + COMMITTED.size(), "\"more_older\":false");
            node.await("the end of the finding", () -> !status(node).contains("remote read"));
        }
    }

    private SqlConnection connect(SecuredNode node) throws Exception {
        node.await(
                "SQL",
                () -> node.send(SecuredNode.ADMIN, "POST", "/sql", "{\"sql\": \"\"}")
                                .statusCode()
                        == 200);
        return SqlConnection.to(
                sqlPort,
                "millrace?user=admin&password=" + node.password(SecuredNode.ADMIN) + "&sslmode=verify-full&sslrootcert="
                        + node.file("etc/tls/ca.crt"));
    }

    private Future<List<String>> inBackground(SecuredNode node, String statement) throws Exception {
        SqlConnection connection = connect(node);
        FutureTask<List<String>> task = new FutureTask<>(() -> {
            try (connection) {
                return connection.run(statement);
            }
        });
        Thread.startVirtualThread(task);
        return task;
    }

    private static void createTopics(Admin admin) throws Exception {
        Map<String, String> tiered =
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "0", "internal.segment.bytes", "120");
        admin.createTopics(List.of(
                        new NewTopic(EVENTS.topic(), 1, (short) 1).configs(tiered),
                        new NewTopic(Measured.RESULTS + "map", 1, (short) 1),
                        new NewTopic(Measured.RESULTS + "count", 1, (short) 1)))
                .all()
                .get();
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                        List.of(
                                set("share.auto.offset.reset", "earliest"),
                                set("share.isolation.level", "read_committed"))))
                .all()
                .get();
    }

    /** Leaves only the last transaction's marker on the node's disk. */
    private static void fill(SecuredNode node, Admin admin) throws Exception {
        try (var producer = new KafkaProducer<>(
                client(node, "transactional.id", "writer"), new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int n = 0; n < TRANSACTIONS; n++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(EVENTS.topic(), "key " + n, value(n)))
                        .get();
                if (n % 3 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        node.await(
                "the uploads",
                () -> admin.listOffsets(Map.of(EVENTS, OffsetSpec.earliestLocal()))
                                .partitionResult(EVENTS)
                                .get()
                                .offset()
                        == 2 * TRANSACTIONS - 1);
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static void startJob(SecuredNode node, String program, String engine) throws Exception {
        String job = "{\"name\": \"%s\", \"job\": \"Measured\", \"config\": {\"%s\": \"%1$s\", \"engine\": \"%s\"}}";
        node.succeed("POST", "/jobs", job.formatted(program, Measured.PROGRAM, engine));
    }

    private static boolean isRunning(SecuredNode node, String job) throws Exception {
        return node.succeed("GET", "/jobs/" + job, "").contains("\"RUNNING\"");
    }

    private static String status(SecuredNode node) throws Exception {
        return node.send(SecuredNode.ADMIN, "GET", "/status", "").body();
    }

    private static List<String> results(SecuredNode node, String program) throws Exception {
        List<String> values = new ArrayList<>();
        try (var consumer = consumer(node, Measured.RESULTS + program)) {
            node.await("the results of " + program, () -> {
                consumer.poll(POLL).forEach(record -> values.add(record.value()));
                return values.size() >= COMMITTED.size();
            });
        }
        return values;
    }

    private static KafkaConsumer<String, String> consumer(SecuredNode node, String topic) throws Exception {
        Properties settings = client(node, "isolation.level", "read_committed");
        settings.put("auto.offset.reset", "none");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    private static Properties client(SecuredNode node, String name, String value) throws Exception {
        Properties settings = new Properties();
        try (InputStream file = Files.newInputStream(node.file("etc/tls/admin.properties"))) {
            settings.load(file);
        }
        settings.put("bootstrap.servers", node.kafkaAddress());
        settings.put(name, value);
        return settings;
    }
}
