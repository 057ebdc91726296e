package io.millrace.hosted;

import io.millrace.api.cluster.Cluster;
import io.millrace.streams.flow.RunningTask;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.state.HostInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the instances of one application tell each other through the cluster's metadata, instead of Kafka Streams' group
 * protocol. On a single node it stores nothing. Thread-safe.
 */
final class PeerInstances {

    private static final Logger LOG = LoggerFactory.getLogger(PeerInstances.class);

    /** Under {@code APPLICATION_ID/NODE}: the {@code application.server} and the partitions, separated by spaces. */
    private static final String ENDPOINTS = "job-endpoints";

    /** Under the application id: the node that last asked for a shutdown, a space, and a unique token. */
    private static final String SHUTDOWNS = "job-shutdowns";

    private final ClusterInstances instances;
    private final String applicationId;

    /** The request that was there before this instance started. */
    private volatile String knownShutdown = "";

    PeerInstances(ClusterInstances instances, String applicationId) {
        this.instances = instances;
        this.applicationId = applicationId;
    }

    private String get(String kind, String name) {
        return instances
                .sharedCluster()
                .map(cluster -> cluster.values(kind).get(name))
                .map(value -> new String(value, StandardCharsets.UTF_8))
                .orElse("");
    }

    /** An empty value removes the entry. */
    private void put(String kind, String name, String value) {
        Optional<Cluster> cluster = instances.sharedCluster();
        if (cluster.isPresent() && !value.equals(get(kind, name))) {
            try {
                cluster.get().put(kind, name, value.isEmpty() ? null : value.getBytes(StandardCharsets.UTF_8));
            } catch (RuntimeException e) {
                LOG.debug("application {} cannot update {}: {}", applicationId, kind, e.toString());
            }
        }
    }

    void join() {
        knownShutdown = get(SHUTDOWNS, applicationId);
    }

    void requestShutdown() {
        put(SHUTDOWNS, applicationId, instances.nodeId() + " " + UUID.randomUUID());
    }

    /** Returns the other node that has asked for a shutdown since {@link #join}. */
    Optional<String> shutdownRequest() {
        return Optional.of(get(SHUTDOWNS, applicationId))
                .filter(request -> !request.isEmpty() && !request.equals(knownShutdown))
                .map(request -> request.split(" ")[0])
                .filter(node -> !node.equals(Integer.toString(instances.nodeId())));
    }

    private static Set<Integer> partitions(List<RunningTask> tasks) {
        return tasks.stream().map(task -> task.task().partition()).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Publishes this node's endpoint and partitions if they have changed. A failure is repaired by the next call. */
    void announce(String endpoint, List<RunningTask> tasks) {
        put(
                ENDPOINTS,
                applicationId + "/" + instances.nodeId(),
                Stream.concat(Stream.of(endpoint), partitions(tasks).stream().map(String::valueOf))
                        .collect(Collectors.joining(" ")));
    }

    void leave() {
        put(ENDPOINTS, applicationId + "/" + instances.nodeId(), "");
    }

    /** Returns the partitions of each live instance that has an endpoint. */
    Map<HostInfo, Set<Integer>> hosts(Optional<String> endpoint, List<RunningTask> tasks) {
        Map<HostInfo, Set<Integer>> hosts = new HashMap<>();
        endpoint.ifPresent(address -> hosts.put(HostInfo.buildFromEndpoint(address), partitions(tasks)));
        for (int node : instances.liveNodes()) {
            String[] fields = get(ENDPOINTS, applicationId + "/" + node).split(" ");
            if (node != instances.nodeId() && !fields[0].isEmpty()) {
                Set<Integer> partitions =
                        hosts.computeIfAbsent(HostInfo.buildFromEndpoint(fields[0]), _ -> new TreeSet<>());
                Arrays.stream(fields).skip(1).map(Integer::valueOf).forEach(partitions::add);
            }
        }
        return hosts;
    }
}
