package io.millrace.broker;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.broker.config.TierKeys;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LeadershipListener;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.broker.tier.NodeTiers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/**
 * Connects tiered storage to a node. Creates it only once the node has a store or the cluster has tiered topics, so
 * that other nodes load none of its classes. Thread-safe.
 */
final class Tiering implements LeadershipListener, HealthCheck, AutoCloseable {

    static final String SYSTEM_ENABLE = "remote.log.storage.system.enable";

    /** Room for four chunks. */
    private static final long MIN_CACHE_BYTES = 16 << 20;

    private static final List<String> S3_OPTIONS =
            List.of("endpoint", "region", "access.key", "secret.key", "path.style", "timeout.ms");

    private final ClusterMetadata metadata;
    private final ObjectStore store;
    private final Path cache;
    private final Clock clock;
    private volatile NodeTiers tiers;
    private boolean started;
    private boolean closed;

    /** Call before the node has followers. @param store null if the node has none */
    Tiering(ClusterMetadata metadata, ObjectStore store, Path cache, Clock clock) {
        this.metadata = metadata;
        this.store = store;
        this.cache = cache;
        this.clock = clock;
        metadata.setRemoteStates(
                (topic, partition, epoch, start) -> create().remoteStates().load(topic, partition, epoch, start));
        metadata.serve(this::ledLog);
        metadata.tell(this);
    }

    /**
     * Does not contact the store.
     *
     * @return null if the node has none
     * @throws IllegalStateException if the settings are invalid
     */
    static ObjectStore openStore(BrokerConfig config) {
        String url = config.get(TierKeys.URL).strip();
        if (config.set().contains(SYSTEM_ENABLE) && config.getBoolean(SYSTEM_ENABLE) == url.isEmpty()) {
            throw new IllegalStateException(
                    url.isEmpty()
                            ? SYSTEM_ENABLE + "=true requires an object store; set " + TierKeys.URL
                                    + " to s3://bucket/prefix or file:///directory"
                            : SYSTEM_ENABLE + "=false contradicts " + TierKeys.URL + "; remove one of them");
        }
        config.number("remote.storage.cache.bytes", MIN_CACHE_BYTES, Long.MAX_VALUE);
        if (url.isEmpty()) {
            return null;
        }
        Map<String, String> options = new HashMap<>();
        S3_OPTIONS.forEach(name ->
                options.put(name, config.get("remote.storage.s3." + name).strip()));
        options.values().removeIf(String::isEmpty);
        try {
            return ObjectStores.open(url, options);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException(TierKeys.URL + " or remote.storage.s3.*: " + e.getMessage(), e);
        }
    }

    Optional<ObjectStore> store() {
        return Optional.ofNullable(store);
    }

    /** Call only once the node has its metadata. */
    Optional<NodeTiers> storage() {
        NodeTiers existing = tiers;
        if (existing == null && (store != null || TieredTopics.any(metadata.image()))) {
            return Optional.of(create());
        }
        return Optional.ofNullable(existing);
    }

    private synchronized NodeTiers create() {
        if (tiers == null) {
            tiers = new NodeTiers(metadata, store, cache, clock);
            if (started && !closed) {
                tiers.start();
            }
        }
        return tiers;
    }

    private PartitionLog ledLog(PartitionLog local, int leaderEpoch) {
        return Topic.isInternal(local.topicPartition().topic()) || storage().isEmpty()
                ? local
                : tiers.reads().lead(local, leaderEpoch);
    }

    /** Call last, so that loading the store's client does not slow the start. */
    synchronized void start() {
        if (storage().isPresent()) {
            tiers.start();
        }
        started = true;
    }

    @Override
    public void onElected(LedPartition led) {
        // Its uploader was created with its log.
    }

    @Override
    public void onResigned(LedPartition led) {
        if (tiers != null) {
            tiers.resign(led.log().topicPartition());
        }
    }

    @Override
    public List<Finding> findings() {
        return storage().isEmpty() ? List.of() : tiers.findings();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (tiers != null) {
            tiers.close();
        }
    }
}
