package io.millrace.itest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Queues without a Kafka client: the HTTP routes, and {@code millrace consume --exec}. */
@SeveralNodes
@Timeout(400)
class HttpQueueIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int PARTITIONS = 6;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** Posts to a route of the group {@code workers}. */
    private interface Client {
        HttpResponse<String> post(String action, String body) throws Exception;

        default List<JsonNode> receive(int maxRecords, int waitMs) throws Exception {
            var response = post(
                    "receive",
                    "{\"topic\": \"jobs\", \"max_records\": " + maxRecords + ", \"wait_ms\": " + waitMs + "}");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            List<JsonNode> records =
                    JSON.readTree(response.body()).path("records").valueStream().toList();
            assertThat(records).hasSizeLessThanOrEqualTo(maxRecords);
            return records;
        }

        default JsonNode receiveOne() throws Exception {
            return receive(1, 60_000).getFirst();
        }

        default int settle(String action, JsonNode... records) throws Exception {
            List<JsonNode> receipts = JSON.valueToTree(records).findValues("receipt");
            return post(action, JSON.writeValueAsString(Map.of("receipts", receipts)))
                    .statusCode();
        }
    }

    private static Client at(Millrace node) {
        return (action, body) -> HTTP.send(
                HttpRequest.newBuilder(URI.create(node.url() + "/queues/workers/" + action))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    @Tag(Suite.E2E)
    void anyNodeReceivesAndAcknowledgesAndACommandsExitCodeDecides() throws Exception {
        try (Millrace first = Millrace.start(directory.resolve("a"));
                Millrace second = Millrace.start(directory.resolve("b"), "--join", first.bootstrap())) {
            checkDelivery(first.bootstrap(), at(first), at(second));

            produce(first.bootstrap(), "0", "65", "1");
            Path seen = directory.resolve("seen");
            Result result = Millrace.commandWith(
                    Map.of("MILLRACE_URL", second.url(), "SEEN", seen.toString()),
                    TIMEOUT,
                    "consume",
                    "jobs",
                    "--queue=workers",
                    "--follow",
                    "--count=4",
                    "--exec",
                    "code=$(cat); echo $code/$RECORD_DELIVERY_COUNT >> $SEEN; exit $((code / RECORD_DELIVERY_COUNT))");
            assertThat(result.exitCode()).as(result.output()).isZero();
            assertThat(Files.readAllLines(seen)).containsExactlyInAnyOrder("0/1", "65/1", "1/1", "1/2");
            assertThat(result.output()).contains("rejected: exit code 65", "released: exit code 1");
            assertThat(at(first).receive(1, 0)).isEmpty();

            String cluster = first.get("/v3/clusters").at("/data/0/cluster_id").asText();
            String avro = "{\"type\": \"AVRO\", \"schema\": \"\\\"int\\\"\", \"data\": 7}";
            first.send(
                    "POST",
                    "/v3/clusters/" + cluster + "/topics/jobs/records",
                    "{\"key\": " + avro + ", \"value\": " + avro + "}");
            assertThat(at(second)
                            .post("receive", "{\"topic\": \"jobs\", \"format\": \"avro\", \"wait_ms\": 60000}")
                            .body())
                    .contains("\"key\":7,\"value\":7");
            // That record is still locked, and only one of the nodes leads its partition.
            for (Millrace node : List.of(first, second)) {
                assertThat(node.get("/console/data/groups/workers").findValuesAsText("locked"))
                        .containsOnlyOnce("1");
            }
            PipelineObjects.of(second)
                    .await("queue workers", queue -> queue.path("lag").asLong() == 1);
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void twoNodesServeTheQueuesOfApacheKafka() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Millrace first = Millrace.fork(directory.resolve("a"), "start", "--kafka", kafka.bootstrap());
                    Millrace second = Millrace.fork(directory.resolve("b"), "start", "--kafka", kafka.bootstrap())) {
                first.awaitReady();
                second.awaitReady();
                checkDelivery(kafka.bootstrap(), at(first), at(second));
                assertThat(PipelineObjects.refs(PipelineObjects.of(second).awaitFresh("queue workers"), "inputs"))
                        .containsExactly("topic jobs");
                assertThat(second.get("/console/data/groups/workers").findValuesAsText("locked"))
                        .containsOnly("null");
            }
        }
    }

    private static void checkDelivery(String bootstrap, Client one, Client other) throws Exception {
        assertThat(one.post("receive", "{\"topic\": \"jobs\"}").body()).contains("40401", "jobs does not exist");
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap))) {
            createQueue(admin);
        }
        String[] jobs = IntStream.range(0, 1_200).mapToObj(i -> "job " + i).toArray(String[]::new);
        produce(bootstrap, jobs);
        List<String> received = new ArrayList<>();
        while (received.size() < jobs.length) {
            // Two receives are open at once, and one request acknowledges the records of both nodes.
            List<JsonNode> records = new ArrayList<>(one.receive(150, 1_000));
            records.addAll(other.receive(70, 0));
            records.forEach(record -> received.add(record.path("value").asText()));
            assertThat(other.settle("acknowledge", records.toArray(JsonNode[]::new)))
                    .isEqualTo(204);
        }
        assertThat(received).containsExactlyInAnyOrder(jobs);

        JsonNode record;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting = threads.submit(one::receiveOne);
            produce(bootstrap, "\u00ff");
            record = waiting.get();
        }
        assertThat(record.path("value_base64").asText()).isEqualTo("/w==");
        assertThat(other.settle("extend", record)).isEqualTo(204);
        assertThat(other.receive(1, 0)).isEmpty();
        assertThat(other.settle("release", record)).isEqualTo(204);
        JsonNode again = one.receiveOne();
        assertThat(again.path("delivery_count").asInt()).isEqualTo(2);
        assertThat(other.settle("acknowledge", record)).as("a used receipt").isEqualTo(409);
        assertThat(one.settle("reject", again)).isEqualTo(204);
        assertThat(one.receive(1, 0)).isEmpty();
    }

    @Test
    @Tag(Suite.FAULTS)
    void locksExpireUnlessExtendedAndAcknowledgementsSurviveAKill() throws Exception {
        Path data = directory.resolve("data");
        JsonNode held;
        try (Millrace node = Millrace.start(data, "--set", "group.share.min.record.lock.duration.ms=1000")) {
            try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
                createQueue(admin);
                configure(admin, "share.record.lock.duration.ms", "3000");
            }
            produce(node.bootstrap(), "slow");
            Result slow = Millrace.commandWith(
                    Map.of("MILLRACE_URL", node.url()),
                    TIMEOUT,
                    "consume",
                    "jobs",
                    "--queue=workers",
                    "-fn1",
                    "--exec=sleep 7");
            assertThat(slow.output()).isEmpty();

            produce(node.bootstrap(), "expires");
            JsonNode expired = at(node).receiveOne();
            JsonNode again = at(node).receiveOne();
            assertThat(again.path("value").asText()).isEqualTo("expires");
            assertThat(at(node).settle("acknowledge", expired)).isEqualTo(409);
            assertThat(at(node).settle("extend", again)).isEqualTo(204);
            produce(node.bootstrap(), "held");
            held = at(node).receiveOne();
            assertThat(at(node).settle("acknowledge", again)).isEqualTo(204);
            node.kill();
        }
        try (Millrace node = Millrace.start(data)) {
            assertThat(at(node).settle("acknowledge", held)).isEqualTo(409);
            assertThat(at(node).receive(9, 60_000))
                    .extracting(record -> record.path("value").asText())
                    .containsExactly("held");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void unacknowledgedResponsesStayWithinTheirShareOfTheHeap() throws Exception {
        try (Millrace node = Millrace.startWith(Map.of("MILLRACE_OPTS", "-Xmx256m"), directory.resolve("data"));
                Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            createQueue(admin);
            produce(
                    node.bootstrap(),
                    Collections.nCopies(60, "x".repeat(900_000)).toArray(String[]::new));
            List<JsonNode> held = new ArrayList<>();
            HttpResponse<String> response;
            while ((response = at(node).post("receive", "{\"topic\": \"jobs\", \"max_records\": 500}")).statusCode()
                    == 200) {
                JSON.readTree(response.body()).path("records").forEach(held::add);
                assertThat(held).hasSizeLessThan(20);
            }
            assertThat(response.body()).contains("429", "bytes of unacknowledged records");

            assertThat(at(node).settle("acknowledge", held.toArray(JsonNode[]::new)))
                    .isEqualTo(204);
            at(node).receiveOne();
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void aCallerHasItsOwnPermissionsReceiptsAndQuotaOnEveryNode() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory.resolve("a"), Map.of());
                SecuredNode other = join(node, directory.resolve("b"));
                Admin admin = node.admin()) {
            createQueue(admin);
            node.addUser("ann", "");
            Client ann = as("ann", node);
            Client root = as(SecuredNode.ADMIN, node);
            String job = "{\"records\": [{\"value\": \"" + "x".repeat(200_000) + "\"}]}";
            node.succeed("POST", "/topics/jobs", job);

            grant(admin, ResourceType.GROUP, "workers", AclOperation.READ);
            grant(admin, ResourceType.TOPIC, "jobs", AclOperation.DESCRIBE);
            assertThat(ann.post("receive", "{\"topic\": \"jobs\"}").statusCode())
                    .isEqualTo(403);
            grant(admin, ResourceType.TOPIC, "jobs", AclOperation.READ);
            JsonNode record = root.receiveOne();
            assertThat(ann.settle("acknowledge", record)).isEqualTo(409);
            assertThat(as("ann", other).settle("acknowledge", record)).isEqualTo(409);
            assertThat(as(SecuredNode.ADMIN, other).settle("release", record)).isEqualTo(204);

            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("user", "ann")),
                            List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1_000.0)))))
                    .all()
                    .get();
            ann.receiveOne();
            assertThat(ann.post("receive", "{\"topic\": \"jobs\", \"wait_ms\": 0}")
                            .body())
                    .contains("429", "quota");
        }
    }

    private static Client as(String user, SecuredNode node) {
        return (action, body) -> node.send(user, "POST", "/queues/workers/" + action, body);
    }

    /** The new node shares the settings and the certificate of the first. */
    private static SecuredNode join(SecuredNode first, Path home) throws Exception {
        Files.createDirectories(home);
        try (var files = Files.walk(first.file("etc"))) {
            for (Path file : files.toList()) {
                Files.copy(file, home.resolve(first.file("").relativize(file)));
            }
        }
        return SecuredNode.start(home, Map.of(), "--join", first.kafkaAddress());
    }

    private static void grant(Admin admin, ResourceType type, String name, AclOperation operation) throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:ann", "*", operation, AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    private static void createQueue(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("jobs", PARTITIONS, (short) 1)))
                .all()
                .get();
        configure(admin, "share.auto.offset.reset", "earliest");
        configure(admin, "share.record.lock.duration.ms", "60000");
    }

    private static void configure(Admin admin, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    /** Writes the values in Latin-1, in one compressed batch per partition. */
    private static void produce(String bootstrap, String... values) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "linger.ms", 60_000, "compression.type", "zstd");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < values.length; i++) {
                producer.send(new ProducerRecord<>(
                        "jobs", i % PARTITIONS, null, values[i].getBytes(StandardCharsets.ISO_8859_1)));
            }
        }
    }
}
