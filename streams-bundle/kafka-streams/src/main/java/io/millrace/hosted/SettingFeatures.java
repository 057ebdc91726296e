package io.millrace.hosted;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.streams.StreamsConfig;

/** Finds the features that a job's settings use. A key that Kafka does not define belongs to the program. */
final class SettingFeatures {

    private static final Set<String> STREAMS_KEYS = StreamsConfig.configDef().names();
    /** The maximum value of each setting that Millrace's engine supports. The minimum is 1. */
    private static final Map<String, Integer> MAX_VALUES =
            Map.of("commit.interval.ms", 60_000, "num.stream.threads", 64);

    private SettingFeatures() {}

    static List<Feature> of(Settings settings) {
        return new TreeMap<>(settings.values())
                .entrySet().stream()
                        .flatMap(setting ->
                                name(setting.getKey(), setting.getValue().strip())
                                        .map(name -> new Feature(
                                                name, "its config has " + setting.getKey() + "=" + setting.getValue()))
                                        .stream())
                        .toList();
    }

    private static Optional<String> name(String fullKey, String value) {
        if (fullKey.startsWith(StreamsConfig.TOPIC_PREFIX)) {
            return Optional.of("settings of internal topics");
        }
        String key = Settings.withoutClientPrefix(fullKey);
        // Only the metadata calls of a KafkaStreams object read the endpoint, and they work on both engines.
        if (Settings.isManaged(key) || key.equals(StreamsConfig.APPLICATION_SERVER_CONFIG)) {
            return Optional.empty();
        }
        if (AdminClientConfig.configNames().contains(key) && !key.equals("metric.reporters")) {
            return Optional.of("connection settings of all clients");
        }
        if (!STREAMS_KEYS.contains(fullKey)
                && !ConsumerConfig.configNames().contains(key)
                && !ProducerConfig.configNames().contains(key)) {
            return Optional.empty();
        }
        boolean valueMatters =
                key.equals("max.task.idle.ms") || key.equals("auto.offset.reset") || isOutOfRange(key, value);
        return Optional.of("setting " + key + (valueMatters ? "=" + value : ""));
    }

    private static boolean isOutOfRange(String key, String value) {
        return MAX_VALUES.containsKey(key)
                && (!value.matches("[1-9]\\d{0,8}") || Integer.parseInt(value) > MAX_VALUES.get(key));
    }
}
