package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.JobSource;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What happens to the topics and offsets of a stream job, on a node whose defaults do not suit it. */
@Tag(Suite.FAULTS)
class StreamJobsIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long NEW_YEAR = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();
    private static final String JOB = """
            import io.millrace.streams.*;
            import java.time.Duration;
            import java.util.Map;
            import org.apache.kafka.common.serialization.Serdes;

            public final class Visits implements StreamJob {
                @Override public String name() { return "visits-per-page"; }

                @Override public void define(StreamsBuilder builder, Map<String, String> config) {
                    builder.stream("visits", Consumed.with(Serdes.String(), Serdes.String()))
                            .groupBy((visitor, page) -> page, Grouped.with("pages", Serdes.String(), Serdes.String()))
                            .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(Long.parseLong(config.get("minutes"))), Duration.ofMinutes(1)))
                            .count(Materialized.with("counts", Serdes.String(), Serdes.Long()))
                            .toStream().map((page, count) -> KeyValue.pair(page.key(), page.window().startTime() + " " + count))
                            .to("counted", Produced.with(Serdes.String(), Serdes.String()));
                }
            }
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private static void startJob(Millrace millrace, int minutes) throws IOException, InterruptedException {
        millrace.send("POST", "/jobs", "{\"name\": \"visits\", \"job\": \"visits-per-page\", \"config\": {\"minutes\": \"%d\"}}".formatted(minutes));
    }

    private static void awaitJob(Millrace millrace, String state, String detail) {
        millrace.await("the job to be " + state + " " + detail, LIMIT, () -> {
            try {
                JsonNode job = millrace.get("/jobs/visits");
                return job.path("state").asText().equals(state) && job.path("detail").asText().contains(detail);
            } catch (IOException | InterruptedException e) {
                return false;
            }
        });
    }

    private static void createTopic(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("visits", 1, (short) 1).configs(Map.of("message.timestamp.type", "CreateTime")))).all().get();
    }

    @Test
    void everyVisitCountsOnceWhateverHappensToTopicsAndOffsets() throws Exception {
        try (Millrace millrace = Millrace.start(folder.resolve("data"), "--set", "log.message.timestamp.type=LogAppendTime");
                Admin admin = Admin.create(ClientSettings.of(millrace.bootstrap()));
                KafkaProducer<String, String> visitors = new KafkaProducer<>(ClientSettings.of(millrace.bootstrap(), Map.of("metadata.max.age.ms", "500")),
                        new StringSerializer(), new StringSerializer());
                TopicTail counted = new TopicTail(millrace.bootstrap(), "counted")) {
            millrace.sendFile("POST", "/plugins?filename=visits-1.0.0.jar", JobSource.compile(folder, "Visits", JOB));
            createTopic(admin);
            startJob(millrace, 10);
            for (int i = 0; i < 3; i++) {
                visitors.send(new ProducerRecord<>("visits", 0, NEW_YEAR + i, "ann", "home")).get();
            }
            millrace.await("three visits of the new year", LIMIT, () -> counted.last().equals("2025-01-01T00:00:00Z 3"));
            assertThatThrownBy(() -> admin.deleteConsumerGroups(List.of("visits")).all().get()).hasCauseInstanceOf(GroupNotEmptyException.class);

            millrace.send("DELETE", "/jobs/visits", null);
            admin.deleteConsumerGroups(List.of("visits")).all().get();
            startJob(millrace, 10);
            visitors.send(new ProducerRecord<>("visits", 0, NEW_YEAR, "bob", "home")).get();
            millrace.await("a visit after the offsets were deleted", LIMIT, () -> counted.last().equals("2025-01-01T00:00:00Z 4"));

            admin.deleteTopics(List.of("visits")).all().get();
            createTopic(admin);
            visitors.send(new ProducerRecord<>("visits", 0, NEW_YEAR, "cid", "home")).get();
            millrace.await("a visit in a topic made anew", LIMIT, () -> counted.last().equals("2025-01-01T00:00:00Z 5"));
            awaitJob(millrace, "RUNNING", "[visits] were deleted and recreated");

            admin.createPartitions(Map.of("visits", NewPartitions.increaseTo(2))).all().get();
            visitors.send(new ProducerRecord<>("visits", 1, NEW_YEAR, "dan", "home")).get();
            millrace.await("a visit in a partition that was added", LIMIT, () -> counted.last().equals("2025-01-01T00:00:00Z 6"));

            millrace.send("DELETE", "/jobs/visits", null);
            startJob(millrace, 60);
            awaitJob(millrace, "FAILED", "its state is incompatible: it had [window store counts of 600000 ms");
            assertThat(Collections.frequency(counted.lines().stream().map(line -> line.value().substring(0, 20)).toList(), "2025-01-01T00:00:00Z"))
                    .as("all in one window").isEqualTo(counted.size());
        }
    }
}
