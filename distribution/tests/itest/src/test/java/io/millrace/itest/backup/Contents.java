package io.millrace.itest.backup;

import io.millrace.itest.support.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** All that a {@code read_committed} consumer can see of a partition. */
record Contents(long startOffset, long endOffset, List<String> records) {

    /** Returns the partitions in order. Blocks until it has reached their ends. */
    static List<Contents> of(String bootstrap, String topic) {
        Map<String, Object> settings = ClientSettings.of(
                bootstrap,
                Map.of("isolation.level", "read_committed", "auto.offset.reset", "none", "fetch.max.wait.ms", 50));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<Contents> all = new ArrayList<>();
            for (TopicPartition partition : consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .sorted(Comparator.comparingInt(TopicPartition::partition))
                    .toList()) {
                long start = consumer.beginningOffsets(List.of(partition)).get(partition);
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                consumer.assign(List.of(partition));
                consumer.seek(partition, start);
                List<String> records = new ArrayList<>();
                while (consumer.position(partition) < end) {
                    consumer.poll(Duration.ofMillis(50)).forEach(record -> records.add(describe(record)));
                }
                all.add(new Contents(start, end, records));
            }
            return all;
        }
    }

    private static String describe(ConsumerRecord<String, String> record) {
        return record.offset() + " " + record.timestampType() + " " + record.timestamp() + " " + record.key() + " "
                + record.value() + " " + Arrays.toString(record.headers().toArray());
    }

    static Producer<String, String> producer(String bootstrap, Map<String, Object> settings) {
        return new KafkaProducer<>(
                ClientSettings.of(bootstrap, Map.of("linger.ms", 0), settings),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Writes transactions of three records in each partition, and aborts every third. A value is {@code {"n": ROUND}}. */
    static void transact(Producer<String, String> producer, String topic, int partitions, int from, int to) {
        for (int round = from; round < to; round++) {
            producer.beginTransaction();
            for (int i = 0; i < 3 * partitions; i++) {
                var record = new ProducerRecord<>(topic, i % partitions, "key " + i, "{\"n\": " + round + "}");
                record.headers().add("round", new byte[] {(byte) round});
                var _ = producer.send(record);
            }
            producer.flush();
            if (round % 3 == 2) {
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
            }
        }
    }
}
