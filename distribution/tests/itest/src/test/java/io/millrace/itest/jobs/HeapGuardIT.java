package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.itest.programs.Hoarding;
import io.millrace.itest.programs.HoardingConnector;
import io.millrace.itest.programs.SmallApps;
import io.millrace.itest.support.CountingJob;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs fill the heap, one after the other. Each fails, while the broker and another job carry on. */
@Tag(Suite.FAULTS)
class HeapGuardIT {

    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("millrace.heap.limit", 180));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** Memory in a static field stays in use, so that job comes last. */
    @ParameterizedTest
    @CsvSource({
        "kafka-streams, field store loop stream catch array static",
        "millrace, field store store-loop loop stream catch thread array static"
    })
    void theJobThatFillsTheHeapFailsAndIsNamed(String engine, String places) throws Exception {
        try (Millrace node = start()) {
            CountingJob bystander = new CountingJob(100);
            CountingJob.install(node, directory, 1);
            node.sendFile(
                    "POST",
                    "/plugins?filename=hoarding-1.0.0.jar",
                    PluginFile.of(Hoarding.class).writeTo(directory.resolve("hoarding-1.0.0.jar")));
            CountingJob.create(node, "millrace");
            bystander.produce(node, 10_000);
            bystander.assertExact(node);

            for (String place : List.of(places.split(" "))) {
                node.send("POST", "/jobs", """
                    {"name": "%s", "job": "Hoarding", "config": {"keeps": "%s", "engine": "%s"}}
                    """.formatted(place, place, engine));
                node.await(
                        "job " + place + " to fail",
                        LIMIT,
                        () -> job(node, place).path("state").asText().equals("FAILED"));
                String detail = job(node, place).path("detail").asText();
                System.out.println(engine + ", " + place + ": " + detail);
                assertThat(detail).contains(place.equals("array") ? "ran out of memory" : "of the heap's");

                bystander.produce(node, 100);
                bystander.assertExact(node);
                assertThat(Millrace.command(LIMIT, "status", "--url", node.url())
                                .output())
                        .containsPattern(place + " .*FAILED|FAILED.* " + place);
            }
        }
    }

    @Test
    void aProgramThatFillsTheHeapInItsMainThreadFailsAndReleasesTheMemory() throws Exception {
        try (Millrace node = start()) {
            CountingJob bystander = new CountingJob(100);
            CountingJob.install(node, directory, 1);
            CountingJob.create(node, "millrace");
            Path jar = PluginFile.of(SmallApps.class).writeTo(directory.resolve("small.jar"));

            Millrace.command(LIMIT, "job", "run", jar.toString(), "--url", node.url(), "--", "hoard", "events");

            node.await(
                    "the job to fail",
                    LIMIT,
                    () -> job(node, "small").path("state").asText().equals("FAILED"));
            assertThat(job(node, "small").path("detail").asText()).containsPattern("it held 1\\d\\d MB");
            bystander.produce(node, 100);
            bystander.assertExact(node);
        }
    }

    /** The guard knows only jobs, and the memory in a plugin's static field is never released. */
    @Test
    void aNodeWhoseOwnThreadsRunOutOfMemoryExits() throws Exception {
        try (Millrace node = start()) {
            Path jar = PluginFile.of(HoardingConnector.class).writeTo(directory.resolve("hoarder-1.0.0.jar"));
            node.sendFile("POST", "/plugins?filename=hoarder-1.0.0.jar", jar);
            node.send("POST", "/connectors", """
                {"name": "hoarder", "config": {"connector.class": "%s"}}
                """.formatted(HoardingConnector.class.getName()));

            assertThat(node.exitCode(LIMIT)).isEqualTo(3);
            assertThat(node.output()).contains("the node has run out of memory and stops");
        }
    }

    private Millrace start() {
        return Millrace.startWith(
                Map.of("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1 -Xmx256m"), directory.resolve("data"));
    }

    private static JsonNode job(Millrace node, String name) {
        try {
            return node.get("/jobs/" + name);
        } catch (IOException | InterruptedException e) {
            return MissingNode.getInstance();
        }
    }
}
