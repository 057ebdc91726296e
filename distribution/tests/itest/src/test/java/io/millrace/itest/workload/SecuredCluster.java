package io.millrace.itest.workload;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.queues.QueueWorkload;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Three nodes with TLS, SASL and ACLs, and the clients of their administrator and of an application. */
public final class SecuredCluster implements AutoCloseable {

    /** How long anything may take. It only ends a test that hangs. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    static final ObjectMapper JSON = new ObjectMapper();
    /** The user of the applications, which is not a super user. */
    static final String USER = "app";

    private final List<SecuredNode> nodes = new ArrayList<>();
    private final List<String> options = new ArrayList<>(QueueWorkload.OPTIONS);
    private Admin admin;

    /** @param settings those of every node, as {@code key=value} */
    public SecuredCluster(String... settings) {
        options.addAll(List.of("--set", "sql.listen="));
        Stream.of(settings).forEach(setting -> options.addAll(List.of("--set", setting)));
    }

    public void start(Path release, Path directory) throws Exception {
        for (int id = 1; id <= 3; id++) {
            List<String> all = new ArrayList<>(options);
            if (id > 1) {
                all.addAll(List.of("--join", first().kafkaAddress()));
            }
            nodes.add(SecuredNode.start(release, directory, "node-" + id, all.toArray(String[]::new)));
        }
        admin = Admin.create(settings(SecuredNode.ADMIN, Map.of("default.api.timeout.ms", (int) TIMEOUT.toMillis())));
        first().addUser(USER, ", \"read\": [\"*\"], \"write\": [\"*\"]");
        awaitHealthy();
    }

    public void restart(SecuredNode node, Path release) throws Exception {
        node.restart(release, options.toArray(String[]::new));
    }

    public List<SecuredNode> nodes() {
        return nodes;
    }

    public SecuredNode first() {
        return nodes.getFirst();
    }

    public Admin admin() {
        return admin;
    }

    Map<String, Object> settings(String user, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        first().clientSettings().forEach((key, value) -> settings.put((String) key, value));
        settings.put(
                "bootstrap.servers",
                nodes.stream().map(SecuredNode::kafkaAddress).toList());
        settings.put(
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(ScramLoginModule.class.getName(), user, first().password(user)));
        return settings;
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = settings(USER, more);
        settings.put("delivery.timeout.ms", (int) TIMEOUT.toMillis());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> settings = settings(USER, more);
        settings.putAll(Map.of(
                "isolation.level", "read_committed", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        settings.put("fetch.max.wait.ms", 2_000);
        // This encoding keeps binary values intact.
        settings.put("value.deserializer.encoding", "ISO-8859-1");
        settings.put("key.deserializer", StringDeserializer.class);
        settings.put("value.deserializer", StringDeserializer.class);
        return new KafkaConsumer<>(settings);
    }

    void createTopic(String name, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 2, (short) 3).configs(config)))
                .all()
                .get();
    }

    static List<TopicPartition> partitions(String topic) {
        return List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
    }

    /** Returns the sum of this offset over the topic's partitions. */
    long offsets(String topic, OffsetSpec spec) throws Exception {
        return admin
                .listOffsets(partitions(topic).stream().collect(Collectors.toMap(partition -> partition, _ -> spec)))
                .all()
                .get()
                .values()
                .stream()
                .mapToLong(ListOffsetsResultInfo::offset)
                .sum();
    }

    /** Returns the committed records of a topic, in the order of each partition. */
    List<ConsumerRecord<String, String>> read(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            consumer.assign(partitions(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions(topic));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (ends.keySet().stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                assertThat(System.nanoTime() < deadline)
                        .as("%s is read up to %s", topic, ends)
                        .isTrue();
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            }
        }
        return records;
    }

    /** Runs a statement on a node, and returns the sorted rows with bars between their values. */
    public static List<String> sql(SecuredNode node, String statement) throws Exception {
        List<String> rows = new ArrayList<>();
        for (String line : node.succeed("POST", "/sql", JSON.writeValueAsString(Map.of("sql", statement)))
                .split("\n")) {
            JsonNode message = JSON.readTree(line);
            assertThat(message.has("error")).as("%s: %s", statement, line).isFalse();
            if (message.has("row")) {
                rows.add(message.get("row").valueStream().map(JsonNode::asText).collect(Collectors.joining("|")));
            }
        }
        return rows.stream().sorted().toList();
    }

    /** Creates a connector, copy or job. The request is repeated, because its leader may move meanwhile. */
    void create(String method, String route, String body) throws Exception {
        eventually(() -> first().succeed(method, route, body));
    }

    /** Installs or updates a plugin. Repeats an update that was rolled back only because a busy machine was too slow. */
    public void upload(String method, String route, Path jar) throws Exception {
        String target = route + "?filename=" + jar.getFileName();
        eventually(() -> {
            HttpResponse<String> response = first().send(SecuredNode.ADMIN, method, target, BodyPublishers.ofFile(jar));
            if (response.statusCode() / 100 != 2) {
                System.out.println(target + ": " + response.body());
                assertThat(response.body()).doesNotContain("not running after");
                throw new IOException(target + ": " + response.body());
            }
        });
    }

    /** Runs a command of {@code bin/millrace} that must succeed, and returns its output. */
    static String command(Object... arguments) throws Exception {
        Result result = Millrace.command(
                TIMEOUT, Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Waits until every node reports {@code OK}, which includes that all replicas are in sync. */
    public void awaitHealthy() throws Exception {
        for (SecuredNode node : nodes) {
            eventually(() -> {
                JsonNode status = JSON.readTree(node.succeed("GET", "/status", ""));
                assertThat(status.get("state").asText())
                        .as("%s: %s", node.data(), status.get("health"))
                        .isEqualTo("OK");
                assertThat(status.at("/partitions/lacking_replicas").asInt(-1))
                        .as("%s", status.get("lagging"))
                        .isZero();
            });
        }
    }

    /** Repeats the assertions until they hold. */
    public static void eventually(Assertions assertions) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                assertions.run();
                return;
            } catch (AssertionError failure) {
                if (System.nanoTime() > deadline) {
                    throw failure;
                }
                Pause.betweenStatusRequests();
            }
        }
    }

    /** Code that throws {@link AssertionError} while a condition does not hold. */
    public interface Assertions {
        void run() throws Exception;
    }

    @Override
    public void close() throws IOException {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        for (SecuredNode node : nodes) {
            node.close();
        }
    }
}
