package io.millrace.remote.settings;

import io.millrace.api.config.NodeConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;

/**
 * The cluster, and the group in which nodes share its connectors.
 *
 * @param bootstrap {@code host:port}, with commas
 * @param clients   what every client is told besides, such as {@code security.protocol}
 * @param configs   the topic that connectors' configurations are in: nodes of one group have the same
 */
public record ClusterSettings(String bootstrap, Map<String, String> clients, String group, String configs, int sessionMs, int heartbeatMs, int rebalanceMs) {

    public static final String BOOTSTRAP = "bootstrap.servers";
    /** Of a worker itself, though clients have settings of these names. */
    private static final Set<String> WORKERS = Set.of(BOOTSTRAP, "client.id", "metric.reporters", "auto.include.jmx.reporter", "enable.metrics.push");
    private static final List<String> SECURITY = List.of("security.", "sasl.", "ssl.", "config.providers");

    public static ClusterSettings of(NodeConfig config) {
        Map<String, String> clients = new TreeMap<>();
        for (String key : config.givenKeys()) {
            if (!WORKERS.contains(key) && (AdminClientConfig.configNames().contains(key) || SECURITY.stream().anyMatch(key::startsWith))) {
                clients.put(key, config.get(key));
            }
        }
        // A client instantiates every provider that it is told of, also one that only a plugin has.
        if (clients.values().stream().noneMatch(value -> value.contains("${"))) {
            clients.keySet().removeIf(key -> key.startsWith("config.providers"));
        }
        String group = config.get("group.id");
        return new ClusterSettings(config.get(BOOTSTRAP), Map.copyOf(clients), group, topic(config, "config", "-configs"),
                config.getInt("session.timeout.ms"), config.getInt("heartbeat.interval.ms"), config.getInt("rebalance.timeout.ms"));
    }

    /** The topics that hold the state of the configured group. */
    public static Set<String> stateTopics(NodeConfig config) {
        return Set.copyOf(List.of(topic(config, "config", "-configs"), topic(config, "offset", "-offsets"), topic(config, "status", "-status"),
                config.get("group.id") + "-nodes"));
    }

    private static String topic(NodeConfig config, String kind, String suffix) {
        String named = config.get(kind + ".storage.topic");
        return named.isEmpty() ? config.get("group.id") + suffix : named;
    }

    /** For a client of that name. */
    public Map<String, Object> client(String id) {
        Map<String, Object> settings = new HashMap<>(clients);
        settings.put(BOOTSTRAP, bootstrap);
        settings.put("client.id", id);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        settings.putIfAbsent("reconnect.backoff.max.ms", 1_000L);
        return settings;
    }

    public List<String> addresses() {
        return Stream.of(bootstrap.split(",")).map(String::strip).filter(address -> !address.isEmpty()).toList();
    }
}
