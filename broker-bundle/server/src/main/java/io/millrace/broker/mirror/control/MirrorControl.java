package io.millrace.broker.mirror.control;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.http.HttpError;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.mirror.Mirror;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Runs a {@link MirrorSync} for each mirror while this node has the role. Thread-safe. */
public final class MirrorControl implements HealthCheck, MeterSource, AutoCloseable {

    public static final String ROLE = "mirror";

    private static final Meter LAG_RECORDS = Meter.gauge(
            "millrace_mirror_lag_records", "Offsets that a mirror topic is behind its source; NaN if unknown");
    private static final Meter LAG_SECONDS = Meter.gauge(
            "millrace_mirror_lag_seconds", "Seconds that a mirror topic is behind its source; NaN if unknown");
    private static final Meter FINDINGS =
            Meter.gauge("millrace_mirror_findings", "Problems and warnings of a mirror; 0 if it is healthy");

    /**
     * What mirrors need of their node.
     *
     * @param client the settings of an in-process Kafka client with all rights
     * @param schemasTopic where the schema registry reads its schemas
     */
    public record Node(
            ClusterMetadata metadata,
            Cluster cluster,
            Map<String, String> client,
            boolean enforcesAcls,
            String schemasTopic) {}

    private final Node node;

    // Guarded by this object's lock.
    private final Map<String, MirrorSync> syncs = new TreeMap<>();
    private Site local;
    private boolean closed;

    public MirrorControl(Node node) {
        this.node = node;
    }

    /** Kafka's clients load classes by name, through the context class loader. */
    static void startThread(String name, Runnable task) {
        Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(task);
        thread.setContextClassLoader(MirrorControl.class.getClassLoader());
        thread.start();
    }

    Node node() {
        return node;
    }

    Target target(String mirror) {
        return new Target(node.metadata, mirror, node.schemasTopic);
    }

    Set<String> names() {
        return node.metadata.image().values().of(MirrorMarks.MIRROR).keySet();
    }

    /** Starts and stops the work, after the mirrors or the role may have changed. */
    public synchronized void update() {
        Set<String> names = names();
        Set<String> own = !closed && !names.isEmpty() && node.cluster.has(ROLE) ? names : Set.of();
        for (String name : List.copyOf(syncs.keySet())) {
            if (!own.contains(name)) {
                syncs.remove(name).close();
            }
        }
        if (own.isEmpty() && local != null) {
            local.close();
            local = null;
        } else if (!own.isEmpty() && local == null) {
            Map<String, Object> settings = new HashMap<>(node.client);
            settings.putAll(Map.of("client.id", "mirror", "enable.metrics.push", false, "metric.reporters", ""));
            local = new Site(settings);
        }
        for (String name : own) {
            syncs.computeIfAbsent(name, _ -> {
                MirrorSync sync = new MirrorSync(target(name), local);
                startThread("mirror " + name, sync::run);
                return sync;
            });
        }
    }

    /** @throws HttpError if there is no such mirror, or another node has the role */
    synchronized MirrorSync sync(String mirror) {
        update();
        if (!syncs.containsKey(mirror)) {
            throw names().contains(mirror)
                    ? new HttpError(503, "another node is taking over the mirrors; try again in a moment")
                    : new HttpError(404, "mirror " + mirror + " does not exist");
        }
        return syncs.get(mirror);
    }

    @Override
    public List<Finding> findings() {
        return PublishedFindings.read(node.metadata.image());
    }

    /** Returns nothing while another node has the role. */
    public List<PipelineObject> objects() {
        return running().entrySet().stream()
                .flatMap(sync -> Mirror.of(node.metadata.image(), sync.getKey()).stream()
                        .map(mirror -> MirrorReport.of(mirror, sync.getValue())))
                .toList();
    }

    private synchronized Map<String, MirrorSync> running() {
        return new TreeMap<>(syncs);
    }

    @Override
    public void tell(Meters meters) {
        running().forEach((name, sync) -> {
            Tags tags = Tags.of("mirror", name);
            meters.gauge(FINDINGS, tags, () -> sync.findings().unhealthy().size());
            for (String topic : sync.target().topics(Target.FOLLOWING)) {
                meters.gauge(
                        LAG_RECORDS,
                        tags.and("topic", topic),
                        () -> sync.lags()
                                .of(topic)
                                .map(lag -> (double) lag.records())
                                .orElse(Double.NaN));
                meters.gauge(
                        LAG_SECONDS,
                        tags.and("topic", topic),
                        () -> sync.lags()
                                .of(topic)
                                .map(lag -> (double) lag.seconds())
                                .orElse(Double.NaN));
            }
        });
    }

    @Override
    public synchronized void close() {
        closed = true;
        update();
    }
}
