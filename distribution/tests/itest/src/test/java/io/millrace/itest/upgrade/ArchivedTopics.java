package io.millrace.itest.upgrade;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes and reads topics with one partition of an {@link ArchivedCluster}, as the administrator. */
record ArchivedTopics(ArchivedCluster cluster) {

    Admin admin() {
        return Admin.create(cluster.client("admin"));
    }

    Map<String, Object> settings(Map<String, Object> overrides) {
        Map<String, Object> settings = cluster.client("admin");
        settings.putAll(overrides);
        return settings;
    }

    void create(String topic) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(1), Optional.empty())))
                    .all()
                    .get();
        }
    }

    KafkaProducer<String, String> producer(Map<String, Object> overrides) {
        return new KafkaProducer<>(settings(overrides), new StringSerializer(), new StringSerializer());
    }

    void send(List<ProducerRecord<String, String>> records) throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (Future<?> sent : records.stream().map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    /** Returns the committed records from the start, once there are at least that many. */
    List<ConsumerRecord<String, String>> await(String topic, int count) throws Exception {
        Map<String, Object> settings = settings(Map.of(
                "isolation.level", "read_committed", "allow.auto.create.topics", "false", "fetch.max.wait.ms", "50"));
        TopicPartition partition = new TopicPartition(topic, 0);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            cluster.await(count + " records in " + topic, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                return records.size() >= count
                        && consumer.position(partition)
                                >= consumer.endOffsets(List.of(partition)).get(partition);
            });
        }
        return records;
    }

    List<String> awaitValues(String topic, int count) throws Exception {
        return await(topic, count).stream().map(ConsumerRecord::value).toList();
    }
}
