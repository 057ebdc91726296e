package io.millrace.itest.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Connect leader that was frozen can write to the config topic before it learns of its successor. A producer writes
 * those late records here, so that their order is fixed.
 */
@Tag(Suite.E2E)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FormerLeaderIT {

    private static final String TWO_TASKS = "\"pause.ms\": \"1000\", \"tasks.max\": \"2\",";

    private KafkaPeer kafka;
    private Millrace leader;
    private DiaryConnectors connectors;
    private Producer<String, String> formerLeader;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        kafka = KafkaPeer.format(directory.resolve("kafka"));
        kafka.start();
        leader = Millrace.start(directory.resolve("node"), "--kafka", kafka.bootstrap());
        connectors = new DiaryConnectors(directory);
        connectors.install(directory.resolve("node"), "diary");
        leader.await("the connector runtime", DiaryConnectors.LIMIT, () -> leader.answers("/connectors"));
        formerLeader = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    void stop() throws InterruptedException {
        formerLeader.close();
        leader.close();
        kafka.close();
    }

    @Test
    void removedTasksAreRestored() throws Exception {
        startSource("removed");
        write("task-removed-0", null);
        write("task-removed-1", null);
        write("commit-removed", "{\"tasks\": 0}");
        awaitOwnTasks("removed");
    }

    @Test
    void outdatedTasksAreReplaced() throws Exception {
        startSource("outdated");
        write("task-outdated-1", "{\"properties\": {\"topic\": \"former\"}}");
        write("commit-outdated", "{\"tasks\": 2}");
        awaitOwnTasks("outdated");
    }

    @Test
    void aDeletedConnectorIsRemovedAndCanBeCreatedAgain() throws Exception {
        startSource("deleted");
        write("connector-deleted", null);
        write("target-state-deleted", null);
        leader.await(
                "the connector to be removed",
                DiaryConnectors.LIMIT,
                () -> !leader.answers("/connectors/deleted/status"));
        startSource("deleted");
    }

    private void startSource(String name) throws Exception {
        connectors.source(leader, name, TWO_TASKS);
        connectors.awaitStates(leader, name, "RUNNING", "RUNNING", "RUNNING");
        leader.await("the tasks to start", DiaryConnectors.LIMIT, () -> connectors.starts(name, "task 1") > 0);
    }

    private void write(String key, String value) throws Exception {
        formerLeader.send(new ProducerRecord<>("millrace-configs", key, value)).get();
    }

    /** The late records do not contain a task that can start, so a second start shows that they were replaced. */
    private void awaitOwnTasks(String name) throws Exception {
        leader.await("the tasks to start again", DiaryConnectors.LIMIT, () -> connectors.starts(name, "task 1") > 1);
        connectors.awaitStates(leader, name, "RUNNING", "RUNNING", "RUNNING");
        assertThat(leader.get("/connectors/" + name + "/tasks").findValuesAsText("topic"))
                .containsExactly(name, name);
    }
}
