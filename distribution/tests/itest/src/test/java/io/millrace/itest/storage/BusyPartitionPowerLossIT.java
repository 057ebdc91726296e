package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.LoopDisk;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cuts the power while batches queue up for the disk. Large ones are synced in their segments. Small ones go through
 * the journal, while their segments are written back in chunks.
 */
@Tag(Suite.FAULTS)
class BusyPartitionPowerLossIT {

    private static final int LOSSES = Integer.getInteger("millrace.crash.power.losses", 2);

    @TempDir
    private Path directory;

    private record Position(int partition, long offset) {}

    @ParameterizedTest
    @ValueSource(ints = {60_000, 6_000})
    @Timeout(3_600)
    void acknowledgedRecordsSurvive(int recordBytes) throws Throwable {
        Random random = new Random(Seed.get());
        try (LoopDisk disk = LoopDisk.create(directory, "power loss", (2L + LOSSES) << 30)) {
            int port = Millrace.freePort();
            Path data = disk.path().resolve("data");
            Millrace node = Millrace.startOn(port, data, directory);
            try {
                for (int loss = 0; loss < LOSSES; loss++) {
                    String topic = "busy-" + loss;
                    try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
                        NewTopic spec = new NewTopic(topic, 2, (short) 1).configs(Map.of("segment.bytes", "8000000"));
                        admin.createTopics(Set.of(spec)).all().get();
                    }
                    Map<Position, Long> acknowledged = produceUntilPowerLoss(node, disk, topic, recordBytes, random);
                    disk.restorePower();
                    node = Millrace.startOn(port, data, directory);
                    assertThat(read(node, topic)).containsAllEntriesOf(acknowledged);
                }
            } finally {
                node.close();
            }
        }
    }

    private static Map<Position, Long> produceUntilPowerLoss(
            Millrace node, LoopDisk disk, String topic, int recordBytes, Random random) throws Throwable {
        Map<Position, Long> acknowledged = new ConcurrentHashMap<>();
        KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                ClientSettings.of(
                        node.bootstrap(), Map.of("acks", "all", "batch.size", Integer.toString(recordBytes * 5 / 2))),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        Thread sender =
                Thread.ofPlatform().start(() -> sendUntilInterrupted(producer, topic, recordBytes, acknowledged));
        try {
            for (int records = random.nextInt(30_000_000, 90_000_000) / recordBytes; acknowledged.size() < records; ) {
                assertThat(sender.isAlive()).isTrue();
                Pause.aMoment();
            }
            node.kill();
            disk.cutPower();
        } finally {
            sender.interrupt();
            sender.join();
            producer.close(Duration.ZERO);
        }
        return acknowledged;
    }

    private static void sendUntilInterrupted(
            KafkaProducer<byte[], byte[]> producer, String topic, int recordBytes, Map<Position, Long> acknowledged) {
        try {
            for (long next = 0; !Thread.currentThread().isInterrupted(); next++) {
                long id = next;
                byte[] value = ByteBuffer.allocate(recordBytes).putLong(id).array();
                var _ = producer.send(new ProducerRecord<>(topic, (int) (id % 2), null, value), (at, failure) -> {
                    if (failure == null) {
                        acknowledged.put(new Position(at.partition(), at.offset()), id);
                    }
                });
            }
        } catch (InterruptException _) {
            // It was waiting for room in the producer's buffer.
        }
    }

    private static Map<Position, Long> read(Millrace node, String topic) {
        Map<Position, Long> found = new ConcurrentHashMap<>();
        List<TopicPartition> partitions = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                ClientSettings.of(node.bootstrap()), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> found.put(
                                new Position(record.partition(), record.offset()),
                                ByteBuffer.wrap(record.value()).getLong()));
            }
        }
        return found;
    }
}
