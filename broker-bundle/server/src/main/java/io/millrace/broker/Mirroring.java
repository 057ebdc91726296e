package io.millrace.broker;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.mirror.NodeMirrors;
import io.millrace.broker.mirror.RestoredMirrors;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Starts copying once the cluster has a mirror, so that other nodes load none of its classes. Thread-safe. */
final class Mirroring implements HealthCheck, MeterSource, AutoCloseable {

    private final ClusterMetadata metadata;
    private final Supplier<Map<String, String>> localClient;
    private volatile NodeMirrors mirrors;
    private boolean closed;

    Mirroring(ClusterMetadata metadata, Supplier<Map<String, String>> localClient) {
        this.metadata = metadata;
        this.localClient = localClient;
        metadata.onChange(this::onChange);
        onChange();
    }

    /** @see RestoredMirrors#promote */
    static void promoteRestored(ClusterMetadata metadata) {
        if (!metadata.image().values().of(MirrorMarks.RESTORED).isEmpty()) {
            RestoredMirrors.promote(metadata);
        }
    }

    private synchronized void onChange() {
        if (mirrors != null) {
            mirrors.onChange();
        } else if (!closed && !metadata.image().values().of(MirrorMarks.MIRROR).isEmpty()) {
            mirrors = new NodeMirrors(metadata, localClient);
        }
    }

    @Override
    public List<Finding> findings() {
        return mirrors == null ? List.of() : mirrors.findings();
    }

    @Override
    public void tell(Meters meters) {
        if (mirrors != null) {
            mirrors.tell(meters);
        }
    }

    /** None of the meters has an MBean. */
    @Override
    public Object shape() {
        return true;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        if (mirrors != null) {
            mirrors.close();
        }
    }
}
