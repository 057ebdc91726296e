package io.millrace.itest.connect;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a kill, sink tasks rejoin their groups as the same members, which does not trigger a rebalance by itself. */
@Tag(Suite.FAULTS)
class SinkRestartIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void topicsAndPartitionsCreatedJustBeforeAKillAreReadAfterIt() throws Exception {
        int port = Millrace.freePort();
        Path data = directory.resolve("data");
        try (Millrace millrace = Millrace.startOn(port, data);
                Admin admin = Admin.create(ClientSettings.of(millrace.bootstrap(), Map.of()))) {
            admin.createTopics(
                            List.of(new NewTopic("shop.orders", 1, (short) 1), new NewTopic("payments", 1, (short) 1)))
                    .all()
                    .get();
            millrace.sendFile(
                    "POST", "/plugins?filename=connect-file.jar", Path.of("target", "plugins", "connect-file.jar"));
            sink(millrace, "pattern", "\"topics.regex\": \"shop.*\"");
            sink(millrace, "list", "\"topics\": \"payments\", \"tasks.max\": \"2\"");
            assertDelivered(millrace, "shop.orders", 0, "pattern");
            assertDelivered(millrace, "payments", 0, "list");
            admin.createTopics(List.of(new NewTopic("shop.customers", 1, (short) 1)))
                    .all()
                    .get();
            admin.createPartitions(Map.of("payments", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            millrace.kill();
        }
        try (Millrace millrace = Millrace.startOn(port, data)) {
            assertDelivered(millrace, "shop.customers", 0, "pattern");
            assertDelivered(millrace, "payments", 1, "list");
        }
    }

    /** Creates a sink that does not refresh its metadata during the test. */
    private void sink(Millrace millrace, String name, String topics) throws Exception {
        millrace.send("POST", "/connectors", """
            {"name": "%s", "config": {"connector.class": "FileStreamSink", "file": "%s", %s, "consumer.override.metadata.max.age.ms": "600000",
             "key.converter": "org.apache.kafka.connect.storage.StringConverter", "value.converter": "org.apache.kafka.connect.storage.StringConverter"}}\
            """.formatted(name, Files.createFile(directory.resolve(name)), topics));
    }

    private void assertDelivered(Millrace millrace, String topic, int partition, String sink) throws Exception {
        String value = topic + "-" + partition;
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                ClientSettings.of(millrace.bootstrap(), Map.of()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
        }
        millrace.await("the record of " + value, TIMEOUT, () -> {
            try {
                return Files.readString(directory.resolve(sink)).contains(value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
