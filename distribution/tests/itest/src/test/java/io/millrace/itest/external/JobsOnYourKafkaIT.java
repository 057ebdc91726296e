package io.millrace.itest.external;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.programs.Measured;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.SpreadEvents;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes on an Apache Kafka broker split a job. One is suspended until the other has taken over all tasks, and then
 * resumes with a stale assignment.
 */
@Tag(Suite.COMPAT)
class JobsOnYourKafkaIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PROGRAM = "count";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void everyEventIsCountedOnceWhenTasksMove() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
                admin.createTopics(SpreadEvents.topics(PROGRAM)).all().get();
            }
            String[] options = {"--kafka", kafka.bootstrap(), "--set", "session.timeout.ms=6000"};
            try (Millrace first = Millrace.start(directory.resolve("first"), options);
                    Millrace second = Millrace.start(directory.resolve("second"), options)) {
                first.sendFile(
                        "POST",
                        "/plugins?filename=measured-1.0.0.jar",
                        PluginFile.of(Measured.class).writeTo(directory.resolve("measured-1.0.0.jar")));
                first.send(
                        "POST",
                        "/jobs",
                        "{\"name\": \"divided\", \"job\": \"Measured\", \"config\": {\"%s\": \"%s\"}}"
                                .formatted(Measured.PROGRAM, PROGRAM));
                SpreadEvents events = new SpreadEvents(kafka.bootstrap());
                try (events) {
                    second.await(
                            "both nodes to have half of the tasks",
                            TIMEOUT,
                            () -> tasks(second).equals(List.of(3, 3)));
                    first.signal("STOP");
                    second.await(
                            "the other node to have all tasks",
                            TIMEOUT,
                            () -> tasks(second).equals(List.of(SpreadEvents.PARTITIONS)));
                    first.signal("CONT");
                    second.await(
                            "both nodes to have half of the tasks again",
                            TIMEOUT,
                            () -> tasks(second).equals(List.of(3, 3)));
                }
                second.await(
                        "all events to be counted",
                        TIMEOUT,
                        () -> events.counted(PROGRAM).equals(events.sent()));
                System.out.printf(
                        "on Kafka, longest gap in each partition's results: %s ms%n", events.maxGaps(PROGRAM));
            }
        }
    }

    /** Returns the task count of each node that has tasks. */
    private static List<Integer> tasks(Millrace node) {
        try {
            JsonNode job = node.get("/jobs/divided");
            assertThat(job.path("state").asText()).isNotEqualTo("FAILED");
            return job.has("nodes")
                    ? job.path("nodes").findValues("tasks").stream()
                            .map(JsonNode::asInt)
                            .filter(tasks -> tasks > 0)
                            .toList()
                    : List.of(job.path("tasks").asInt());
        } catch (IOException e) {
            return List.of();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
