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
 * Settings for the external cluster and for the group in which nodes share connectors.
 *
 * @param bootstrap a comma-separated list of {@code host:port}
 * @param clients   further settings for every client, such as {@code security.protocol}
 * @param configs   the topic that stores connector configurations; the same on all nodes of a group
 */
public record ClusterSettings(
        String bootstrap,
        Map<String, String> clients,
        String group,
        String configs,
        int sessionMs,
        int heartbeatMs,
        int rebalanceMs) {

    public static final String BOOTSTRAP = "bootstrap.servers";
    /** Settings that apply to the worker itself, although clients have settings with the same names. */
    private static final Set<String> WORKER_SETTINGS =
            Set.of(BOOTSTRAP, "client.id", "metric.reporters", "auto.include.jmx.reporter", "enable.metrics.push");

    private static final List<String> SECURITY_PREFIXES = List.of("security.", "sasl.", "ssl.", "config.providers");

    public static ClusterSettings of(NodeConfig config) {
        Map<String, String> clients = new TreeMap<>();
        for (String key : config.givenKeys()) {
            if (!WORKER_SETTINGS.contains(key)
                    && (AdminClientConfig.configNames().contains(key)
                            || SECURITY_PREFIXES.stream().anyMatch(key::startsWith))) {
                clients.put(key, config.get(key));
            }
        }
        // A client instantiates every configured provider, even one that exists only in a plugin.
        if (clients.values().stream().noneMatch(value -> value.contains("${"))) {
            clients.keySet().removeIf(key -> key.startsWith("config.providers"));
        }
        String group = config.get("group.id");
        return new ClusterSettings(
                config.get(BOOTSTRAP),
                Map.copyOf(clients),
                group,
                topic(config, "config", "-configs"),
                config.getInt("session.timeout.ms"),
                config.getInt("heartbeat.interval.ms"),
                config.getInt("rebalance.timeout.ms"));
    }

    /** The topics that hold the state of the configured group. */
    public static Set<String> stateTopics(NodeConfig config) {
        return Set.copyOf(List.of(
                topic(config, "config", "-configs"),
                topic(config, "offset", "-offsets"),
                topic(config, "status", "-status"),
                config.get("group.id") + "-nodes"));
    }

    private static String topic(NodeConfig config, String kind, String suffix) {
        String configured = config.get(kind + ".storage.topic");
        return configured.isEmpty() ? config.get("group.id") + suffix : configured;
    }

    /** Returns the settings for a client with this client id. */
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
        return Stream.of(bootstrap.split(","))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList();
    }
}
