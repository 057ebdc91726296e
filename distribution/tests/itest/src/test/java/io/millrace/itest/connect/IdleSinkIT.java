package io.millrace.itest.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker holds the fetches of an idle sink for 15 seconds, and nothing waits for that. */
@Tag(Suite.TIMING)
class IdleSinkIT {

    private static final String FETCHES =
            "kafka_network_requestmetrics_requests_total{request=\"Fetch\",version=\"18\"}";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration NO_FETCH = Duration.ofSeconds(2);
    /** Covers the three seconds until a member learns of a rebalance. */
    private static final Duration PROMPTLY = Duration.ofSeconds(8);

    @TempDir
    private Path directory;

    @Test
    void aNewRecordARewindAndARebalanceEndAnExtendedFetch() throws Exception {
        Path file = directory.resolve("values");
        try (Millrace millrace = Millrace.start(directory.resolve("data"));
                Admin admin = Admin.create(ClientSettings.of(millrace.bootstrap()));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        ClientSettings.of(millrace.bootstrap()), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1)))
                    .all()
                    .get();
            startSink(millrace, file);
            try (KafkaConsumer<String, String> other = join(millrace)) {
                TopicPartition foreign = other.assignment().iterator().next();
                producer.send(new ProducerRecord<>("orders", foreign.partition(), null, "taken over"))
                        .get();

                awaitExtendedFetch(millrace);
                producer.send(new ProducerRecord<>("orders", 1 - foreign.partition(), null, "new"))
                        .get();
                assertDelivered(millrace, file, "new");

                awaitExtendedFetch(millrace);
                Files.delete(file);
                assertDelivered(millrace, file, "new");

                awaitExtendedFetch(millrace);
            }
            assertDelivered(millrace, file, "taken over");
        }
    }

    /** Creates a sink whose metadata refresh ends no fetch. */
    private void startSink(Millrace millrace, Path file) throws Exception {
        Path jar = PluginFile.of(RewindingSink.class)
                .provides("org.apache.kafka.connect.sink.SinkConnector", RewindingSink.class)
                .writeTo(directory.resolve("rewinding-1.0.0.jar"));
        millrace.sendFile("POST", "/plugins?filename=rewinding-1.0.0.jar", jar);
        millrace.send("PUT", "/connectors/idle/config", """
            {"connector.class": "RewindingSink", "file": "%s", "topics": "orders",
             "consumer.override.metadata.max.age.ms": "600000",
             "value.converter": "org.apache.kafka.connect.storage.StringConverter"}\
            """.formatted(file));
        millrace.await("the task", TIMEOUT, () -> Files.exists(file));
    }

    /** Takes one partition from the sink, with a committed offset, and reads nothing. */
    private static KafkaConsumer<String, String> join(Millrace millrace) {
        KafkaConsumer<String, String> member = new KafkaConsumer<>(
                ClientSettings.of(
                        millrace.bootstrap(), Map.of("group.id", "connect-idle", "enable.auto.commit", "false")),
                new StringDeserializer(),
                new StringDeserializer());
        member.subscribe(List.of("orders"));
        millrace.await("one partition", TIMEOUT, () -> {
            member.poll(Duration.ofMillis(100));
            return member.assignment().size() == 1;
        });
        member.pause(member.assignment());
        member.commitSync(Map.of(member.assignment().iterator().next(), new OffsetAndMetadata(0)));
        return member;
    }

    private static void awaitExtendedFetch(Millrace millrace) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        double before;
        do {
            assertThat(deadline - System.nanoTime()).as("the fetches pause").isPositive();
            before = millrace.meter(FETCHES);
            Thread.sleep(NO_FETCH);
        } while (millrace.meter(FETCHES) != before);
    }

    private static void assertDelivered(Millrace millrace, Path file, String value) {
        millrace.await("the record '" + value + "'", PROMPTLY, () -> {
            try {
                return Files.exists(file) && Files.readAllLines(file).contains(value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
