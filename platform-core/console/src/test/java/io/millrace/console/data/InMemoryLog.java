package io.millrace.console.data;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

/** An in-memory topic whose consumers return records from the seek position, as a broker does. */
record InMemoryLog(
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records,
        Map<TopicPartition, Long> startOffsets,
        Map<TopicPartition, Long> endOffsets) {

    static final String TOPIC = "orders";

    /** Creates one to four partitions with unordered timestamps. Keys are numbers below 50. */
    static InMemoryLog random(Random random) {
        InMemoryLog log = new InMemoryLog(new HashMap<>(), new HashMap<>(), new HashMap<>());
        int partitions = 1 + random.nextInt(4);
        for (int partition = 0; partition < partitions; partition++) {
            TopicPartition topicPartition = new TopicPartition(TOPIC, partition);
            long begin = random.nextInt(50);
            long end = begin + random.nextInt(300);
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            for (long offset = begin; offset < end; offset++) {
                records.add(record(partition, offset, random.nextInt(100), Integer.toString(random.nextInt(50))));
            }
            log.records.put(topicPartition, records);
            log.startOffsets.put(topicPartition, begin);
            log.endOffsets.put(topicPartition, end);
        }
        return log;
    }

    static ConsumerRecord<byte[], byte[]> record(int partition, long offset, long timestamp, String key) {
        return new ConsumerRecord<>(
                TOPIC,
                partition,
                offset,
                timestamp,
                TimestampType.CREATE_TIME,
                1,
                1,
                key.getBytes(StandardCharsets.UTF_8),
                new byte[] {1},
                new RecordHeaders(),
                Optional.empty());
    }

    static Scan.Selection withKey(String key) {
        RecordFilter filter = new RecordFilter(key, "");
        return polled -> polled.stream()
                .filter(record -> filter.matchesKey(record.key()))
                .toList();
    }

    Consumer<byte[], byte[]> consumer() {
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest") {
            @Override
            public synchronized void seek(TopicPartition partition, long offset) {
                super.seek(partition, offset);
                records.get(partition).stream()
                        .filter(record -> record.offset() >= offset)
                        .forEach(this::addRecord);
            }
        };
        consumer.updateBeginningOffsets(startOffsets);
        consumer.updateEndOffsets(endOffsets);
        return consumer;
    }
}
