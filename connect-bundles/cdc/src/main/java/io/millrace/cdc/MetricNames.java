package io.millrace.cdc;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps JMX metric names unique. Debezium names a connector's metrics after its {@code topic.prefix}. A second
 * connector with the same prefix would wait a minute, twice, for these names to become free, and read nothing
 * meanwhile. Connectors that share a prefix therefore get their connector name as a metric tag.
 */
public final class MetricNames {

    private static final String TAGS = "custom.metric.tags";
    private static final Map<String, String> PREFIXES = new ConcurrentHashMap<>();

    private MetricNames() {}

    /** @param debezium the settings of a connector that is about to start; may be modified */
    public static void register(String connector, Map<String, String> debezium) {
        String prefix = debezium.getOrDefault("topic.prefix", "");
        PREFIXES.put(connector, prefix);
        if (PREFIXES.entrySet().stream()
                .anyMatch(other ->
                        !other.getKey().equals(connector) && other.getValue().equals(prefix))) {
            debezium.putIfAbsent(TAGS, "connector=" + new CaptureName("", connector).own());
        }
    }

    public static void release(String connector) {
        PREFIXES.remove(connector);
    }
}
