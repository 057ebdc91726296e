package io.millrace.itest.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Browser;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.PluginFile;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What keeps failing shows its last error in every report, until it recovers. Each connector is named after its step. */
@Tag(Suite.COMPAT)
@Timeout(600)
class FailingTasksIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final String PASSWORD = "Tr0ub4dor-and-3";
    private static final List<String> STEPS = List.of("commit", "poll", "put", "flush", "convert", "crash");
    private static final String FAILED_TASKS = "kafka_connect_worker_connector_failed_task_count{";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
        nodes.clear();
    }

    @Test
    @Tag(Suite.E2E)
    void tasksShowTheirErrorUntilTheyRecover() throws Exception {
        install(start());
        failAndRecover();

        Files.createFile(outage());
        create("hang");
        await("the stall", () -> task("hang").path("trace").asText().startsWith("stalled: "));
        assertThat(nodes.getLast().answers("/connectors/hang/health")).isFalse();
        nodes.getLast().send("DELETE", "/connectors/hang", null);
        await("the cleanup", () -> nodes.getLast().output().contains("interrupted in stop: "));
        assertThat(nodes.getLast().output()).contains("interrupted in stop: false");
    }

    @Test
    void soDoTasksOnThreeNodes() throws Exception {
        Millrace first = start();
        install(first);
        start("--join", first.bootstrap());
        start("--join", first.bootstrap());
        failAndRecover();
    }

    @Test
    void soDoTasksOnApacheKafka() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            install(start("--kafka", kafka.bootstrap()));
            start("--kafka", kafka.bootstrap());
            failAndRecover();
            stop();
        }
    }

    @Test
    void aConnectorThatRaisesAnErrorAfterEachStartShowsIt() throws Exception {
        install(start());
        Files.createFile(outage());
        create("raise");
        String failed = "kafka_connect_connector_status{connector=\"raise\",status=\"failed\"}";
        await("a failure", () -> status("raise").path("connector").has("trace"));
        await("a restart", () -> {
            JsonNode connector = status("raise").path("connector");
            assertShowsError(connector.path("trace").asText(), "raise");
            assertThat(sum(failed)).isOne();
            assertThat(nodes.getLast().answers("/connectors/raise/health")).isFalse();
            return connector.path("state").asText().equals("RUNNING");
        });
        Files.delete(outage());
        await("recovery", () -> nodes.getLast().answers("/connectors/raise/health"));
        assertThat(sum(failed)).isZero();
    }

    @Test
    void theConsoleShowsARetryingTaskAsDegraded() throws Exception {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        install(start());
        Files.createFile(outage());
        create("poll");
        String url = nodes.getLast().url() + "/#/connectors/poll";
        try (Browser browser = Browser.open(Browser.executable().orElseThrow(), directory, url)) {
            browser.awaitText("poll failed with [hidden]");
            browser.awaitTexts("main .state", "degraded", "degraded");
            Files.delete(outage());
            browser.awaitTexts("main .state", "running", "running");
        }
    }

    private void failAndRecover() throws Exception {
        Files.createFile(outage());
        STEPS.forEach(this::create);
        for (Millrace node : nodes) {
            await(
                    "the tasks to be spread",
                    () -> sum(node, "kafka_connect_worker_task_count ") * nodes.size() == STEPS.size());
        }
        for (String step : STEPS) {
            await(step + " to fail", () -> task(step).path("trace").asText().contains(step + " failed"));
        }
        PipelineObjects pipeline = PipelineObjects.of(nodes.getLast());
        for (String step : List.of("commit", "poll", "put", "flush", "crash")) {
            JsonNode problem =
                    pipeline.awaitCause("connector " + step, step + " failed").path("problem");
            assertShowsError(problem.toString(), step);
            assertThat(problem.path("stuck").asBoolean()).as(step).isTrue();
        }
        pipeline.await("connector put", sink -> sink.path("lag").asLong() > 0);
        String restarts = "millrace_connect_task_restarts_total{connector=\"crash\"";
        double before = sum(restarts);
        await("a whole run of the crashing task", () -> {
            for (String step : STEPS) {
                assertShowsError(task(step).path("trace").asText(), step);
            }
            assertThat(sum(FAILED_TASKS)).as("Strimzi's alert").isOne();
            return sum(restarts) >= before + 2;
        });
        assertThat(task("put").path("state").asText()).isEqualTo("RUNNING");
        assertThat(sum("millrace_connect_task_failing{")).isEqualTo(STEPS.size());
        for (Millrace node : nodes) {
            String output =
                    Millrace.command(TIMEOUT, "status", "--url", node.url()).output();
            for (String step : STEPS) {
                if (sum(node, "millrace_connect_task_failing{connector=\"" + step) > 0) {
                    assertShowsError(output, step);
                }
            }
        }

        Files.delete(outage());
        for (String step : STEPS) {
            await(step + " to recover", () -> nodes.getLast().answers("/connectors/" + step + "/health"));
            assertThat(task(step).has("trace")).as(step).isFalse();
        }
        assertThat(sum(FAILED_TASKS)).isZero();
        assertThat(sum("kafka_connect_worker_connector_running_task_count{")).isEqualTo(STEPS.size());
        assertThat(sum("kafka_connect_worker_connector_count ")).isEqualTo(STEPS.size());
        assertThat(sum("kafka_connect_worker_rebalance_rebalancing ")).isZero();
        assertThat(sum("millrace_metrics_failures_total ")).isZero();
    }

    private static void assertShowsError(String report, String step) {
        assertThat(report).contains(step + " failed with [hidden]").doesNotContain(PASSWORD);
    }

    private Millrace start(String... options) {
        nodes.add(Millrace.start(directory.resolve("node-" + nodes.size()), options));
        return nodes.getLast();
    }

    private void install(Millrace node) throws Exception {
        Path jar = PluginFile.of(FailingPlugin.class)
                .provides("org.apache.kafka.connect.source.SourceConnector", FailingPlugin.FailingSource.class)
                .provides("org.apache.kafka.connect.sink.SinkConnector", FailingPlugin.FailingSink.class)
                .provides("org.apache.kafka.connect.storage.Converter", FailingPlugin.FailingConverter.class)
                .writeTo(directory.resolve("failing-1.2.3.jar"));
        node.sendFile("POST", "/plugins?filename=failing-1.2.3.jar", jar);
    }

    private Path outage() {
        return directory.resolve("outage");
    }

    private void create(String step) {
        Map<String, String> config = new HashMap<>(Map.of(
                "value.converter", FailingPlugin.FailingConverter.class.getName(),
                "errors.retry.timeout", "-1",
                "errors.retry.delay.max.ms", "500"));
        Map.of("step", step, "outage", outage().toString(), "password", PASSWORD)
                .forEach((key, value) -> {
                    config.put(key, value);
                    config.put("value.converter." + key, value);
                });
        config.putAll(
                List.of("poll", "commit", "raise").contains(step)
                        ? Map.of("connector.class", FailingPlugin.FailingSource.class.getName())
                        : Map.of("connector.class", FailingPlugin.FailingSink.class.getName(), "topics", "events"));
        if (step.equals("hang")) {
            config.put("consumer.override.max.poll.interval.ms", "1000");
        }
        String body = new ObjectMapper().valueToTree(config).toString();
        await("connector " + step, () -> nodes.getLast().send("PUT", "/connectors/" + step + "/config", body) != null);
    }

    private JsonNode status(String step) throws Exception {
        return nodes.getLast().get("/connectors/" + step + "/status");
    }

    private JsonNode task(String step) throws Exception {
        return status(step).at("/tasks/0");
    }

    /** Adds up all nodes' samples that start with the prefix. */
    private double sum(String prefix) throws IOException {
        double sum = 0;
        for (Millrace node : nodes) {
            sum += sum(node, prefix);
        }
        return sum;
    }

    private static double sum(Millrace node, String prefix) throws IOException {
        try (InputStream scrape = URI.create(node.url() + "/metrics").toURL().openStream()) {
            return new String(scrape.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    /** Tolerates failed requests, which occur while nodes join. */
    private void await(String what, Callable<Boolean> condition) {
        nodes.getLast().await(what, TIMEOUT, () -> {
            try {
                return condition.call();
            } catch (IOException e) {
                return false;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }
}
