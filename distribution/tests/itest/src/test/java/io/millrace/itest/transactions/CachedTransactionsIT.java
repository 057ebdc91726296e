package io.millrace.itest.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.LoopDisk;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

/** With write caching, a power loss may take records, but it must not change how a transaction ended. */
@Tag(Suite.FAULTS)
@Timeout(300)
class CachedTransactionsIT {

    private static final TopicPartition PARTITION = new TopicPartition("cached", 0);

    @TempDir
    private Path directory;

    @Test
    void transactionsKeepTheirOutcomesAfterAPowerLoss() throws Throwable {
        try (LoopDisk disk = LoopDisk.create(directory, "power loss")) {
            int port = Millrace.freePort();
            for (String outcome : List.of("commit", "abort", "commit again")) {
                try (Millrace node = start(port, disk);
                        KafkaProducer<String, String> producer = producer(node)) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(PARTITION.topic(), 0, null, outcome))
                            .get();
                    if (outcome.equals("abort")) {
                        producer.abortTransaction();
                    } else {
                        producer.commitTransaction();
                    }
                    node.kill();
                    disk.cutPower();
                }
                disk.restorePower();
            }
            try (Millrace node = start(port, disk)) {
                assertThat(committed(node)).containsExactly("commit", "commit again");
            }
        }
    }

    private Millrace start(int port, LoopDisk disk) throws Exception {
        return Millrace.startOn(
                port, disk.path().resolve("data"), directory, List.of("--set", "log.write.caching=true"));
    }

    private static KafkaProducer<String, String> producer(Millrace node) {
        return new KafkaProducer<>(
                ClientSettings.of(node.bootstrap(), Map.of("transactional.id", "payments")),
                new StringSerializer(),
                new StringSerializer());
    }

    private static List<String> committed(Millrace node) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                ClientSettings.of(node.bootstrap(), Map.of("isolation.level", "read_committed")),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(Set.of(PARTITION));
            consumer.seekToBeginning(Set.of(PARTITION));
            long end = consumer.endOffsets(Set.of(PARTITION)).get(PARTITION);
            List<String> values = new ArrayList<>();
            while (consumer.position(PARTITION) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }
}
