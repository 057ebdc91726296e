package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterMetadata;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;

/** This node's connections to a mirror's source, for one address and one set of client settings. */
final class Source implements AutoCloseable {

    /** For one response of each fetcher together. */
    private static final int FETCH_MEMORY_BYTES = 24 << 20;

    private static final int MIN_FETCH_BYTES = 1 << 20;
    private static final int MAX_FETCH_BYTES = 8 << 20;

    private final Mirror mirror;
    private final Bandwidth bandwidth;
    private final SourceMetadata metadata;
    private final Comparisons comparisons;
    private final Map<Node, Fetcher> fetchers = new ConcurrentHashMap<>();

    Source(
            Mirror mirror,
            ClusterMetadata cluster,
            Supplier<Map<String, String>> localClient,
            Bandwidth bandwidth,
            Runnable changed) {
        this.mirror = mirror;
        this.bandwidth = bandwidth;
        this.metadata = new SourceMetadata(mirror, changed);
        this.comparisons = new Comparisons(mirror, cluster, localClient, bandwidth);
    }

    boolean serves(Mirror current) {
        return mirror.bootstrap().equals(current.bootstrap())
                && mirror.settings().equals(current.settings())
                && mirror.sourceClusterId().equals(current.sourceClusterId());
    }

    String clusterId() {
        return mirror.sourceClusterId();
    }

    SourceMetadata metadata() {
        return metadata;
    }

    Comparisons comparisons() {
        return comparisons;
    }

    void fetch(CopySession session) {
        fetchers.computeIfAbsent(
                        session.source().node(), node -> new Fetcher(mirror, node, bandwidth, this::fetchBytes))
                .add(session);
    }

    private int fetchBytes() {
        return Math.clamp(FETCH_MEMORY_BYTES / Math.max(1, fetchers.size()), MIN_FETCH_BYTES, MAX_FETCH_BYTES);
    }

    /** Stops the fetchers of all other brokers. */
    void retain(Set<Node> brokers) {
        for (Node broker : fetchers.keySet()) {
            if (!brokers.contains(broker)) {
                fetchers.remove(broker).close();
            }
        }
    }

    @Override
    public void close() {
        retain(Set.of());
        metadata.close();
    }
}
