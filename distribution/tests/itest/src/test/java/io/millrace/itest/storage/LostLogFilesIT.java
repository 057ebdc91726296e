package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A secured node rebuilds the indexes and the topic ID that a log has lost, and reports a lost segment. */
@Timeout(300)
@Tag(Suite.E2E)
class LostLogFilesIT {

    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    private static final int HALF_SEGMENT = 500_000;

    @TempDir
    private Path directory;

    @Test
    void deletedIndexesExposeNoAbortedRecordAndADeletedSegmentIsReported() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            Path log = node.data().resolve("broker/logs/" + PAYMENTS);
            commitEvenKeys(node, 6);
            node.stop();
            delete(log, "*.{index,timeindex,txnindex,txn-count,snapshot,metadata}");
            node.restart(Millrace.home());
            assertThat(committedKeys(node)).containsExactly("0", "2", "4");
            assertThat(node.succeed("GET", "/status", "")).doesNotContain("with lost records");

            node.kill();
            Files.delete(log.resolve("00000000000000000000.log"));
            node.restart(Millrace.home());
            assertThat(node.succeed("GET", "/status", ""))
                    .contains("with lost records", PAYMENTS + " from offset 0 (a gap before offset 4)");
            assertThat(committedKeys(node)).containsExactly("2", "4");
        }
    }

    private static void commitEvenKeys(SecuredNode node, int transactions) throws Exception {
        Properties settings = node.clientSettings();
        settings.put("transactional.id", "payments");
        try (Admin admin = node.admin();
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            NewTopic topic = new NewTopic(PAYMENTS.topic(), 1, (short) 1).configs(Map.of("segment.bytes", "1048576"));
            admin.createTopics(List.of(topic)).all().get();
            producer.initTransactions();
            for (int key = 0; key < transactions; key++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(PAYMENTS.topic(), Integer.toString(key), "x".repeat(HALF_SEGMENT)))
                        .get();
                if (key % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    private static List<String> committedKeys(SecuredNode node) {
        Properties settings = node.clientSettings();
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PAYMENTS));
            long end = consumer.endOffsets(List.of(PAYMENTS)).get(PAYMENTS);
            List<String> keys = new ArrayList<>();
            while (consumer.position(PAYMENTS) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> keys.add(record.key()));
            }
            return keys;
        }
    }

    private static void delete(Path log, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(log, glob)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }
}
