package io.millrace.itest.jobs;

import io.millrace.itest.support.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the results of a job. */
final class CommittedValues {

    private CommittedValues() {}

    /** Waits until the topic's first partition has at least so many committed records, and returns their values. */
    static List<String> await(String bootstrap, String topic, int count) throws Exception {
        Map<String, Object> config = new HashMap<>(ClientSettings.of(bootstrap));
        config.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            List<String> values = new ArrayList<>();
            return CountingAppJob.await(
                    () -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                        return values;
                    },
                    read -> read.size() >= count);
        }
    }
}
