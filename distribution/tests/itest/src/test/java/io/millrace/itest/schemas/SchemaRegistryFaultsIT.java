package io.millrace.itest.schemas;

import static io.millrace.itest.schemas.RegistryClient.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several nodes that register schemas at once, while one of them is killed. */
@Tag(Suite.FAULTS)
class SchemaRegistryFaultsIT {

    private static final int NODES = 3;
    private static final int SCHEMAS_PER_NODE = 8;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path directory;

    private final List<Millrace> nodes = new CopyOnWriteArrayList<>();
    private final Map<Integer, String> acknowledged = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
    }

    @Test
    void noIdIsLostOrAssignedTwice() throws Exception {
        nodes.add(Millrace.start(data(0)));
        register(0, 0);
        for (int i = 1; i < NODES; i++) {
            nodes.add(Millrace.start(data(i), "--join", nodes.getFirst().bootstrap()));
        }
        nodes.getFirst()
                .await(
                        "three replicas of the topics",
                        TIMEOUT,
                        () -> isFullyReplicated("_schemas")
                                && isFullyReplicated("_schemas-highest-id")
                                && isFullyReplicated("__transaction_state"));

        try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> results = IntStream.range(0, NODES)
                    .<Future<?>>mapToObj(node -> writers.submit(() -> {
                        for (int i = 1; i <= SCHEMAS_PER_NODE; i++) {
                            register(node, node * SCHEMAS_PER_NODE + i);
                        }
                        return null;
                    }))
                    .toList();
            nodes.getLast().await("some schemas", TIMEOUT, () -> acknowledged.size() > SCHEMAS_PER_NODE);
            // The first node has led the topic since it was alone.
            nodes.getFirst().kill();
            int before = acknowledged.size();
            nodes.getLast().await("a write without the first node", TIMEOUT, () -> acknowledged.size() > before + 1);
            nodes.set(0, Millrace.startOn(nodes.getFirst().kafkaPort(), data(0)));
            for (Future<?> result : results) {
                result.get();
            }
        }

        assertThat(acknowledged).hasSize(NODES * SCHEMAS_PER_NODE + 1);
        for (Millrace node : nodes) {
            for (Map.Entry<Integer, String> entry : acknowledged.entrySet()) {
                assertThat(RegistryClient.of(node).schema(entry.getKey())).isEqualTo(entry.getValue());
            }
        }
        assertThatEveryLeaderValidatesANewId();
    }

    private void assertThatEveryLeaderValidatesANewId() throws Exception {
        RegistryClient registry = new RegistryClient(nodes.getLast());
        registry.createValidatedTopic("validated", "TopicNameStrategy");
        int id = registry.register("validated-value", "AVRO", numbered(1000));

        assertThat(registry.acceptedIds("validated", List.of(id, 1, id + 1))).containsExactly(id);
    }

    @Test
    void noIdIsAssignedAgainAfterTheTopicWasDeleted() throws Exception {
        nodes.add(Millrace.start(data(0)));
        RegistryClient registry = RegistryClient.of(nodes.getFirst());
        assertThat(registry.register("a", "AVRO", numbered(1))).isEqualTo(1);
        try (Admin admin = Admin.create(ClientSettings.of(nodes.getFirst().bootstrap(), Map.of()))) {
            ConfigEntry retention = new ConfigEntry("cleanup.policy", "delete");
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "_schemas"),
                            List.of(new AlterConfigOp(retention, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            assertThatThrownBy(() -> registry.register("b", "AVRO", numbered(2)))
                    .hasMessageContaining("cleanup.policy=compact");

            admin.deleteTopics(List.of("_schemas")).all().get();
            assertThat(registry.register("b", "AVRO", numbered(2))).isEqualTo(2);
            admin.deleteTopics(List.of("_schemas")).all().get();
        }
        nodes.getFirst().kill();
        nodes.set(0, Millrace.start(data(0)));

        assertThat(RegistryClient.of(nodes.getFirst()).register("c", "AVRO", numbered(3)))
                .isEqualTo(3);
        assertThat(nodes.getFirst().output()).contains("ids up to 2 were assigned");
    }

    private Path data(int node) {
        return directory.resolve("data-" + node);
    }

    /** Retries like a client, until the node acknowledges the schema. */
    private void register(int node, int number) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                int id = new RegistryClient(nodes.get(node)).register("subject-" + number, "AVRO", numbered(number));
                assertThat(acknowledged.put(id, numbered(number)))
                        .as("the earlier schema with id %d", id)
                        .isNull();
                return;
            } catch (IOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Pause.aMoment();
            }
        }
    }

    private boolean isFullyReplicated(String topic) {
        try {
            return nodes.getFirst()
                    .get("/topics/" + topic + "/partitions")
                    .valueStream()
                    .allMatch(partition -> partition
                                    .get("replicas")
                                    .valueStream()
                                    .filter(replica -> replica.get("in_sync").asBoolean())
                                    .count()
                            == NODES);
        } catch (IOException | InterruptedException _) {
            return false;
        }
    }
}
