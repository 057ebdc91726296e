package io.millrace.hosted;

import io.millrace.api.plugin.PluginException;
import io.millrace.hosted.process.ClientConfigs;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.streams.StreamsConfig;

/**
 * What Kafka Streams is told: the configuration that the user gave the job, and what is the platform's to say.
 *
 * @param values by Kafka Streams' keys
 * @param objects the values that a main method has given as something other than a string; its code gets them back as they were
 */
record Settings(String job, Map<String, String> values, Map<String, Object> objects) {

    /** Before these keys stand those that a client of its own gets. */
    private static final List<String> CLIENTS = List.of("", "consumer.", "main.consumer.", "restore.consumer.", "global.consumer.", "producer.", "admin.");

    private static final List<String> FIXED = List.of("application.id", "bootstrap.servers", "processing.guarantee", "state.dir", "group.protocol");

    Settings(String job, Map<String, String> values) {
        this(job, values, Map.of());
    }

    static String withoutClientPrefix(String key) {
        return CLIENTS.stream().filter(prefix -> !prefix.isEmpty() && key.startsWith(prefix)).findFirst().map(prefix -> key.substring(prefix.length())).orElse(key);
    }

    /** Whether Millrace sets the key, or needs it to connect the job to the cluster. @param key without a client prefix */
    static boolean isManaged(String key) {
        return FIXED.contains(key) || ClientConfigs.isSecuritySetting(key);
    }

    /** @throws PluginException naming every key that the user set and that is the platform's */
    static Settings of(String job, Map<String, String> config, String bootstrapServers, Path state) throws PluginException {
        Map<String, String> fixed = new LinkedHashMap<>();
        fixed.put("application.id", job);
        fixed.put("bootstrap.servers", bootstrapServers);
        fixed.put("processing.guarantee", "exactly_once_v2");
        fixed.put("state.dir", state.toString());
        fixed.put("group.protocol", "classic");
        Map<String, String> refused = new TreeMap<>();
        for (String client : CLIENTS) {
            fixed.forEach((key, value) -> {
                String given = config.get(client + key);
                if (given != null && !given.equals(value)) {
                    refused.put(client + key, "\"" + given + "\", which is always \"" + value + "\"");
                }
            });
        }
        if (!refused.isEmpty()) {
            throw new PluginException("job " + job + ": Millrace manages some Kafka Streams settings itself; remove these from the job's config: " + refused);
        }
        Map<String, String> values = new TreeMap<>(config);
        values.putAll(fixed);
        return new Settings(job, Map.copyOf(values));
    }

    /** For an application of a main method, whose job may set the application id. @param cluster what a client needs to reach the cluster */
    static Settings ofMain(String applicationId, Map<String, String> config, Map<String, String> cluster, Path state) throws PluginException {
        Map<String, String> all = new TreeMap<>(config);
        all.remove("application.id");
        cluster.forEach((key, value) -> all.compute(key, (_, given) -> key.equals("bootstrap.servers") ? given : value));
        return of(applicationId, all, cluster.get("bootstrap.servers"), state);
    }

    /** The same for one of several lives of the job in this process: each has a folder of its own. */
    Settings beside(int number) {
        Map<String, String> own = new TreeMap<>(values);
        own.put("state.dir", Path.of(values.get("state.dir")).resolve(job).resolve("share-" + number).toString());
        return new Settings(job, Map.copyOf(own), objects);
    }

    /** Removes what this node keeps of the job beside its topics. @return how many bytes that were */
    long forget() {
        return new JobStateDirectory(Path.of(values.get("state.dir")).resolve(job)).delete(job);
    }

    /** A copy of its own for whoever may change it. */
    Properties properties() {
        Properties properties = new Properties();
        properties.putAll(values);
        properties.putAll(objects);
        return properties;
    }

    /** What Kafka Streams runs with. @param maxTimeoutMs limits a transaction timeout that the job does not set */
    Properties forTransactions(long maxTimeoutMs) {
        Properties properties = properties();
        properties.putAll(new TransactionSettings(values).overrides(maxTimeoutMs));
        return properties;
    }

    /** For building the topology, and for Millrace's engine, which has its own producers. */
    StreamsConfig config() {
        return new StreamsConfig(forTransactions(Integer.MAX_VALUE));
    }
}
