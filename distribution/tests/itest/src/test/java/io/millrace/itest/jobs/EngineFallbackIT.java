package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.WordCount;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A job that ran on Millrace's engine, and that {@code engine=auto} now gives to Kafka Streams. */
@Tag(Suite.FAULTS)
class EngineFallbackIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void itResumesWithItsStateAlthoughItsGroupIsGone() throws Exception {
        Path data = directory.resolve("data");
        Millrace first = Millrace.start(data);
        try (first) {
            Path plugin = PluginFile.of(WordCount.class).writeTo(directory.resolve("words-1.0.0.jar"));
            first.sendFile("POST", "/plugins?filename=words-1.0.0.jar", plugin);
            create(first, "");
            produce(first, "fox fox");
            awaitCount(first, "fox", 2);
            assertThat(first.get("/jobs/words").path("engine").asText()).isEqualTo("millrace");
            first.kill();
        }
        try (Millrace node = Millrace.startOn(first.kafkaPort(), data);
                Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            awaitCount(node, "fox", 2);
            node.send("DELETE", "/jobs/words", null);
            admin.deleteConsumerGroups(List.of("words")).all().get();
            Path stale = Files.createDirectories(data.resolve("streams/state/words/stale"));

            create(node, "\"producer.transaction.timeout.ms\": \"300000\"");
            produce(node, "fox last");

            awaitCount(node, "last", 1);
            assertThat(count(node, "fox")).isEqualTo(3);
            assertThat(node.get("/jobs/words").path("engine").asText()).isEqualTo("kafka-streams");
            assertThat(stale).doesNotExist();
        }
    }

    private static void create(Millrace node, String config) throws IOException, InterruptedException {
        node.send("POST", "/jobs", "{\"name\": \"words\", \"job\": \"WordCount\", \"config\": {" + config + "}}");
    }

    private static void produce(Millrace node, String line) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                ClientSettings.of(node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("lines", line)).get();
        }
    }

    private static void awaitCount(Millrace node, String word, long expected) {
        node.await(word + " to be counted " + expected + " times", LIMIT, () -> count(node, word) == expected);
    }

    /** Returns 0 while the store cannot be queried or lacks the word. */
    private static long count(Millrace node, String word) {
        try {
            return node.get("/jobs/words/stores/counts?key=" + word)
                    .path("value")
                    .asLong();
        } catch (IOException | InterruptedException e) {
            return 0;
        }
    }
}
