package io.millrace.table;

import io.millrace.api.plugin.PluginScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Creates a bundle's consumers. */
public interface ConsumerFactory {

    /** Adds the bundle's connection and tuning to the settings, which it may change. */
    Consumer<byte[], byte[]> create(Map<String, Object> settings);

    static ConsumerFactory of(Map<String, ?> connection) {
        return settings -> {
            connection.forEach(settings::putIfAbsent);
            // Clients load classes by name, and their threads inherit the context class loader.
            try (var _ = PluginScope.of(KafkaConsumer.class.getClassLoader())) {
                return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            }
        };
    }

    /** Returns a consumer at the start of the partitions. */
    default Consumer<byte[], byte[]> open(List<TopicPartition> partitions, IsolationLevel isolation) {
        Consumer<byte[], byte[]> consumer = create(new HashMap<>(Map.ofEntries(
                Map.entry("isolation.level", isolation.toString()),
                Map.entry("auto.offset.reset", "earliest"),
                Map.entry("enable.auto.commit", false),
                Map.entry("allow.auto.create.topics", false),
                Map.entry("max.poll.records", 10_000))));
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        return consumer;
    }
}
