package io.millrace.itest.mirror;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A member of a group that reads the committed records of {@code payments}, and commits what it has read. */
final class Ledger implements AutoCloseable {

    private final ConcurrentLinkedQueue<String> values = new ConcurrentLinkedQueue<>();
    private final FutureTask<Void> reading;
    private volatile boolean closed;

    Ledger(String bootstrap, String group, String protocol) {
        reading = new FutureTask<>(() -> {
            try (var consumer = consumer(bootstrap, Map.of("group.id", group, "group.protocol", protocol))) {
                consumer.subscribe(List.of("payments"));
                while (!closed) {
                    var records = consumer.poll(Duration.ofMillis(100));
                    records.forEach(record -> values.add(record.value()));
                    if (!records.isEmpty()) {
                        consumer.commitSync();
                    }
                }
            }
            return null;
        });
        Thread.ofPlatform().daemon().start(reading);
    }

    List<String> values() {
        return List.copyOf(values);
    }

    private static KafkaConsumer<String, String> consumer(String bootstrap, Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        settings.put("fetch.max.wait.ms", 100);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Reads a topic's committed records up to its end, which therefore must have no open transaction. */
    static List<ConsumerRecord<String, String>> readAll(String bootstrap, String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = consumer(bootstrap, Map.of());
                var uncommitted = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap), new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }

    /** Returns the offset, time and value of each key of {@code balances} that is not deleted. */
    static Map<String, String> balances(String bootstrap) {
        Map<String, String> balances = new HashMap<>();
        for (var record : readAll(bootstrap, "balances")) {
            balances.compute(record.key(), (_, _) -> record.value() == null ? null : describe(record));
        }
        return balances;
    }

    static String describe(ConsumerRecord<String, String> record) {
        return record.partition() + "@" + record.offset() + " " + record.timestamp() + " " + record.value();
    }

    @Override
    public void close() throws ExecutionException, InterruptedException {
        closed = true;
        reading.get();
    }
}
