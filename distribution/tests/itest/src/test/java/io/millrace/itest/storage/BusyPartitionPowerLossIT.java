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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Cuts the power while large batches queue up for the disk, so that their segments are synced without the journal. */
@Tag(Suite.FAULTS)
class BusyPartitionPowerLossIT {

    private static final int LOSSES = Integer.getInteger("millrace.crash.power.losses", 2);
    private static final int RECORD_BYTES = 60_000;

    @TempDir
    private Path directory;

    private record Position(int partition, long offset) {}

    @Test
    @Timeout(3_600)
    void acknowledgedRecordsSurvive() throws Throwable {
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
                    Map<Position, Long> acknowledged = produceUntilPowerLoss(node, disk, topic, random);
                    disk.restorePower();
                    node = Millrace.startOn(port, data, directory);
                    assertThat(read(node, topic)).containsAllEntriesOf(acknowledged);
                }
            } finally {
                node.close();
            }
        }
    }

    private static Map<Position, Long> produceUntilPowerLoss(Millrace node, LoopDisk disk, String topic, Random random)
            throws Throwable {
        Map<Position, Long> acknowledged = new ConcurrentHashMap<>();
        KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                ClientSettings.of(node.bootstrap(), Map.of("acks", "all", "batch.size", "131072")),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        Thread sender = Thread.ofPlatform().start(() -> sendUntilInterrupted(producer, topic, acknowledged));
        try {
            for (int records = random.nextInt(500, 1_500); acknowledged.size() < records; ) {
                assertThat(sender.isAlive()).isTrue();
                Pause.aMoment();
            }
            // In this order, because an fsync that overlaps ext4's shutdown can succeed although its data is lost.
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
            KafkaProducer<byte[], byte[]> producer, String topic, Map<Position, Long> acknowledged) {
        try {
            for (long next = 0; !Thread.currentThread().isInterrupted(); next++) {
                long id = next;
                byte[] value = ByteBuffer.allocate(RECORD_BYTES).putLong(id).array();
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
