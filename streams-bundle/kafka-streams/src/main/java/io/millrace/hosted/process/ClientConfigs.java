package io.millrace.hosted.process;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;

/**
 * Points a program's own Kafka clients at the job's cluster. The first {@code bootstrap.servers} that the program uses
 * stands for that cluster. Another one may mean another cluster, so the job's config has to say which. Thread-safe.
 */
public final class ClientConfigs {

    /** The job setting that lists the servers of other clusters. */
    public static final String EXTERNAL_SERVERS = "external.bootstrap.servers";

    private static final String BOOTSTRAP_SERVERS = "bootstrap.servers";
    private static final List<String> SECURITY_PREFIXES = List.of("security.", "sasl.", "ssl.");

    private final Map<String, String> cluster;

    /** Null if the job does not have the setting. */
    private final Set<String> external;

    private final Function<String, RuntimeException> rejection;
    private final Set<String> aliases = new TreeSet<>();

    /**
     * @param cluster  the settings that reach the job's cluster
     * @param external the value of {@link #EXTERNAL_SERVERS}, or null
     */
    ClientConfigs(Map<String, String> cluster, String external, Function<String, RuntimeException> rejection) {
        this.cluster = cluster;
        this.external = external == null ? null : servers(external);
        this.rejection = rejection;
    }

    /** Returns whether a key is one of Kafka's security settings, rather than a program's with a similar name. */
    public static boolean isSecuritySetting(String key) {
        return SECURITY_PREFIXES.stream().anyMatch(key::startsWith)
                && AdminClientConfig.configNames().contains(key);
    }

    /** Returns a copy of a client's config with the address and credentials that it is to use. */
    public Map<String, Object> redirect(Map<?, ?> config) {
        Map<String, Object> copy = new HashMap<>();
        config.forEach((key, value) -> copy.put(String.valueOf(key), value));
        if (isJobCluster(copy.get(BOOTSTRAP_SERVERS))) {
            copy.keySet().removeIf(ClientConfigs::isSecuritySetting);
            copy.putAll(cluster);
        }
        return copy;
    }

    /** @throws RuntimeException if it is not clear which cluster the servers stand for */
    public synchronized boolean isJobCluster(Object bootstrapServers) {
        Set<String> servers = servers(bootstrapServers);
        if (external != null) {
            return Collections.disjoint(external, servers);
        }
        if (servers.isEmpty() || servers.equals(servers(cluster.get(BOOTSTRAP_SERVERS)))) {
            return true;
        }
        if (!aliases.isEmpty() && Collections.disjoint(aliases, servers)) {
            throw rejection.apply("the program connects to both " + aliases + " and " + servers + "; set "
                    + EXTERNAL_SERVERS + " to the servers that are not this cluster, or to nothing if both are");
        }
        aliases.addAll(servers);
        return true;
    }

    private static Set<String> servers(Object value) {
        Stream<?> parts = switch (value) {
            case null -> Stream.empty();
            case Collection<?> list -> list.stream();
            default -> Stream.of(value.toString().split(","));
        };
        return parts.map(server -> server.toString().strip().replaceFirst("^\\w+://", ""))
                .filter(server -> !server.isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
    }
}
