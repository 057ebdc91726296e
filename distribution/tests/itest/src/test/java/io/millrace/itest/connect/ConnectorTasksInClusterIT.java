package io.millrace.itest.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An exactly-once source keeps writing while nodes join, get a new plugin version, freeze and die. */
@Timeout(480)
@Tag(Suite.FAULTS)
@SeveralNodes
class ConnectorTasksInClusterIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SOURCE = "numbers";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();
    private DiaryConnectors connectors;

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
    }

    @Test
    @Tag(Suite.E2E)
    void tasksAreSpreadAndStayExactlyOnce() throws Exception {
        connectors = new DiaryConnectors(directory);
        Millrace first = start();
        connectors.install(directory.resolve("node-0"), "diary");
        configure(first, 6);
        awaitTasks(first, 6L);
        Millrace second = start("--join", first.bootstrap());
        Millrace third = start("--join", first.bootstrap());
        for (Millrace node : nodes) {
            awaitTasks(node, 2L, 2L, 2L);
        }
        assertRestCoversAllNodes(second, third);
        assertUpdateRolls(second);
        await("all replicas to be in sync", () -> third.answers("/health/safe-to-stop"));

        // The frozen node wakes up with tasks whose numbers no longer exist.
        third.signal("STOP");
        try {
            awaitTasks(first, 3L, 3L);
            configure(second, 2);
            awaitTasks(first, 1L, 1L);
        } finally {
            third.signal("CONT");
        }
        configure(second, 6);
        awaitTasks(second, 2L, 2L, 2L);
        await("all replicas to be in sync", () -> first.answers("/health/safe-to-stop"));

        first.kill();
        awaitTasks(second, 3L, 3L);
        awaitProgress(second);
        JsonNode source = PipelineObjects.of(third)
                .await("connector " + SOURCE, object -> object.path("rate").asDouble() > 0);
        assertThat(PipelineObjects.refs(source, "outputs")).containsExactly("topic " + SOURCE);
        second.send("PUT", "/connectors/" + SOURCE + "/stop", null);
        connectors.awaitStates(second, SOURCE, "STOPPED");
        Map<String, List<Long>> byTask = TopicTail.committed(second.bootstrap(), SOURCE).stream()
                .map(line -> line.split(":"))
                .collect(Collectors.groupingBy(
                        line -> line[0], Collectors.mapping(line -> Long.valueOf(line[1]), Collectors.toList())));
        assertThat(byTask).hasSize(6);
        byTask.forEach((task, numbers) -> assertThat(numbers)
                .as("task %s", task)
                .isEqualTo(LongStream.range(0, numbers.size()).boxed().toList()));
    }

    private void assertRestCoversAllNodes(Millrace second, Millrace third) throws Exception {
        awaitProgress(third);
        String worker = third.get("/connectors/" + SOURCE + "/status")
                .at("/tasks/0/worker_id")
                .asText();
        JsonNode signalled = third.send("POST", "/connectors/" + SOURCE + "/signals", "{\"type\": \"a b+c&d\"}");
        assertThat(signalled.at("/signal/type").asText()).isEqualTo("a b+c&d");
        assertThat(nodes)
                .filteredOn(node -> node.url().endsWith(worker))
                .extracting(Millrace::pid)
                .as("a signal reaches the node of the first task")
                .containsExactly(signalled.path("pid").asLong());
        try (HttpClient http = HttpClient.newHttpClient()) {
            String config = connectors.config("other", "DiarySource", "\"topic\": \"other\"");
            HttpResponse<Void> created = http.send(
                    HttpRequest.newBuilder(URI.create(third.url() + "/connectors"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(
                                    "{\"name\": \"other\", \"initial_state\": \"STOPPED\", \"config\": " + config
                                            + "}"))
                            .build(),
                    HttpResponse.BodyHandlers.discarding());
            assertThat(created.headers().firstValue("Location")).contains(third.url() + "/connectors/other");
        }
        second.send("PUT", "/admin/loggers/example", "{\"level\": \"TRACE\"}");
        assertThat(second.get("/admin/loggers").has("example")).isTrue();
        assertThat(nodes.getFirst().get("/admin/loggers").has("example")).isFalse();
        second.send("PUT", "/admin/loggers/example?scope=cluster", "{\"level\": \"ERROR\"}");
        await(
                "the level to reach another node",
                () -> third.get("/admin/loggers/example").path("level").asText().equals("ERROR"));
    }

    private void assertUpdateRolls(Millrace node) throws Exception {
        Path next = Files.copy(connectors.jar("diary"), directory.resolve("diary-2.0.0.jar"));
        Result update = Millrace.command(TIMEOUT, "plugin", "update", "diary", next.toString(), "--url", node.url());
        assertThat(update.exitCode()).as(update.output()).isZero();
        assertThat(update.output()).contains("(1 of 3)", "(2 of 3)", "(3 of 3)", "on all running nodes");
        for (Millrace each : nodes) {
            assertThat(each.get("/plugins/diary").path("version").asText()).isEqualTo("2.0.0");
        }
    }

    private Millrace start(String... options) {
        nodes.add(Millrace.start(directory.resolve("node-" + nodes.size()), options));
        return nodes.getLast();
    }

    private void configure(Millrace node, int tasks) {
        await("the connector to be configured", () -> {
            connectors.source(node, SOURCE, "\"pause.ms\": \"1000\", \"tasks.max\": \"" + tasks + "\",");
            return true;
        });
    }

    /** Waits until all tasks run, with these numbers of tasks per node. */
    private void awaitTasks(Millrace node, Long... counts) {
        await("tasks per node to be " + List.of(counts), () -> {
            JsonNode tasks = node.get("/connectors/" + SOURCE + "/status").path("tasks");
            return tasks.findValuesAsText("state").stream().allMatch("RUNNING"::equals)
                    && List.copyOf(tasks.findValuesAsText("worker_id").stream()
                                    .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                                    .values())
                            .equals(List.of(counts));
        });
    }

    /** The counters of a task on another node come from that node. */
    private void awaitProgress(Millrace node) {
        await("every task to deliver records", () -> {
            List<JsonNode> records =
                    node.get("/connectors/" + SOURCE + "/metrics").path("tasks").findValues("records");
            return records.size() == 6 && records.stream().allMatch(count -> count.asLong() > 0);
        });
    }

    /** Tolerates errors, because requests fail during a failover. */
    private void await(String what, Callable<Boolean> condition) {
        nodes.getLast().await(what, TIMEOUT, () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                return false;
            }
        });
    }
}
