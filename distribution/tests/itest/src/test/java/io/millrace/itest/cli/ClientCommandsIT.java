package io.millrace.itest.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that act as Kafka clients in a shell. */
@Tag(Suite.COMPAT)
@Timeout(900)
class ClientCommandsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    @TempDir
    private Path directory;

    @Test
    void recordsAreCopiedFoundAndResumed() throws Exception {
        try (Millrace node = Millrace.start(directory.resolve("data"))) {
            shell(
                    0,
                    "millrace topic --create --topic source --partitions 3 --config retention.ms=7d --bootstrap-server "
                            + node.bootstrap());
            long now = System.currentTimeMillis();
            List<Header> headers = List.of(
                    new RecordHeader("h", new byte[] {-1}),
                    new RecordHeader("h", null),
                    new RecordHeader("h", new byte[0]));
            try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("bootstrap.servers", node.bootstrap()))) {
                producer.send(new ProducerRecord<>("source", 0, now, new byte[] {-2, 0, '\n'}, null, headers))
                        .get();
                producer.send(new ProducerRecord<>("source", 0, now, new byte[0], new byte[0]))
                        .get();
                for (int i = 0; i < 3; i++) {
                    producer.send(new ProducerRecord<>(
                                    "source",
                                    2,
                                    now - 1000L * i,
                                    new byte[] {0, 0, 0, (byte) i},
                                    ("v" + i).getBytes(UTF_8)))
                            .get();
                }
            }
            shell(0, "millrace consume source --json | millrace produce copy --json");
            assertThat(records(node, "copy")).hasSize(5).containsExactlyInAnyOrderElementsOf(records(node, "source"));
            assertThat(shell(
                            1,
                            "millrace topic create narrow; millrace consume source --json | millrace produce"
                                    + " narrow --json"))
                    .contains("partition 2", "--repartition");

            assertThat(shell(0, "millrace consume source -p 2 --last 2 --format %v"))
                    .isEqualTo("v1\nv2\n");
            assertThat(shell(0, "millrace consume source -p 2 --key 1 --key-as int --format %v"))
                    .isEqualTo("v1\n");
            assertThat(shell(1, "millrace consume source -p 2 --group g > /dev/full"))
                    .contains("cannot write to standard output");
            assertThat(shell(0, "millrace consume source -p 2 --group g --max-messages 2 --format %v"))
                    .as("offsets of unwritten records were not committed")
                    .isEqualTo("v0\nv1\n");
            assertThat(shell(0, "millrace consume source -p 2 --group g --format %v"))
                    .isEqualTo("v2\n");
            assertThat(shell(0, "millrace group reset g --to " + (now - 3_600_000)))
                    .containsPattern("source +2 +3 +0");
            assertThat(shell(1, "millrace group reset g --to " + now / 1000)).contains("beyond the end");
            assertThat(shell(1, "millrace topic list > /dev/full")).contains("cannot write to standard output");
        }
    }

    @Test
    void anAddressOfAnotherClusterIsRejected() throws Exception {
        try (Millrace laptop = Millrace.start(directory.resolve("data"));
                Millrace server =
                        Millrace.start(directory.resolve("far"), "--set", "advertised.listen=" + laptop.bootstrap())) {
            shell(0, "millrace produce orders laptop");
            for (String command :
                    List.of("topic delete orders", "produce orders x", "consume orders", "group list", "acl list")) {
                assertThat(shell(1, "millrace " + command + " --url " + server.url()))
                        .contains("connects to cluster", "nothing was done");
            }
            assertThat(shell(1, "millrace topic delete orders --bootstrap " + server.bootstrap()))
                    .contains("connects to cluster");
            assertThat(shell(0, "millrace consume orders --url " + laptop.url()))
                    .isEqualTo("laptop\n");
        }
    }

    @Test
    void grantedAndRevokedPermissionsApplyToAUser() throws Exception {
        int kafka = Millrace.freePort();
        int http = Millrace.freePort();
        Files.createFile(Files.createDirectory(directory.resolve("etc")).resolve("millrace.properties"));
        shell(
                0,
                "millrace start --background --secure --etc etc --listen 127.0.0.1:" + kafka + " --http 127.0.0.1:"
                        + http);
        try {
            shell(
                    0,
                    "echo secret-1234 | millrace user add ann --password-stdin --write stock,orders --transactional-id"
                            + " 'ann-*'");
            assertThat(shell(0, "millrace user list --rights"))
                    .contains("ann    topic orders: write, create; topic stock: write, create; transactional-id ann-*:"
                            + " write");
            String credentials = " --url https://localhost:" + http + " --user ann:secret-1234 --ca etc/tls/ca.crt";
            shell(0, "millrace produce orders tea" + credentials);
            try (KafkaProducer<byte[], byte[]> producer = producer(Map.of(
                    "bootstrap.servers",
                    "localhost:" + kafka,
                    "transactional.id",
                    "ann-1",
                    "security.protocol",
                    "SASL_SSL",
                    "sasl.mechanism",
                    "PLAIN",
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\""
                            + " password=\"secret-1234\";",
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.location",
                    directory.resolve("etc/tls/ca.crt").toString()))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("stock", new byte[0]));
                producer.commitTransaction();
            }
            assertThat(shell(1, "millrace consume orders" + credentials)).contains("Not authorized");
            shell(0, "millrace acl grant ann --operation read --topic 'ord*'");
            assertThat(shell(0, "millrace consume orders" + credentials)).isEqualTo("tea\n");
            assertThat(shell(0, "millrace acl list ann --topic orders"))
                    .containsPattern("User:ann +ALLOW +READ +TOPIC +ord +PREFIXED")
                    .doesNotContain("stock");
            assertThat(shell(1, "millrace acl revoke ann --all" + credentials)).contains("not authorized");
            shell(0, "millrace acl revoke ann --topic 'ord*'");
            assertThat(shell(1, "millrace consume orders" + credentials)).contains("Not authorized");
            assertThat(shell(1, "millrace produce orders x --bootstrap localhost:" + kafka))
                    .contains("--user")
                    .doesNotContain("does not exist");
        } finally {
            shell(0, "millrace stop");
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(new HashMap<>(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Reads the first three partitions with Kafka's own consumer. */
    private static List<String> records(Millrace node, String topic) {
        List<TopicPartition> partitions =
                List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1), new TopicPartition(topic, 2));
        List<String> found = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.bootstrap()),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long count = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            while (found.size() < count) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> found.add(record.partition() + " " + record.offset() + " "
                                + record.timestamp() + " " + Arrays.toString(record.key()) + " "
                                + Arrays.toString(record.value()) + " " + record.headers()));
            }
        }
        return found;
    }

    private String shell(int exitCode, String line) throws IOException, InterruptedException {
        Result result = Result.of(
                TIMEOUT,
                List.of("bash", "-c", "cd \"$0\" && " + line, directory.toString()),
                Map.of(
                        "PATH",
                        Millrace.home().resolve("bin") + ":" + System.getenv("PATH"),
                        "XDG_STATE_HOME",
                        directory.resolve("state").toString(),
                        "MILLRACE_URL",
                        "",
                        "MILLRACE_DATA",
                        directory.resolve("data").toString()));
        assertThat(result.exitCode()).as("%s%n%s", line, result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
