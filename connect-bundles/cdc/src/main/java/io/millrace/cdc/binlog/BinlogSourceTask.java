package io.millrace.cdc.binlog;

import io.millrace.api.plugin.PluginScope;
import io.millrace.cdc.Heartbeats;
import io.millrace.cdc.MetricNames;
import io.millrace.cdc.SnapshotMode;
import io.millrace.cdc.SnapshotWarnings;
import io.millrace.cdc.StallDetector;
import io.millrace.cdc.TaskContexts;
import io.millrace.cdc.TaskStopper;
import io.millrace.cdc.owned.OwnedCapture;
import io.millrace.cdc.type.RowRecords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the server's prerequisites and runs Debezium's MariaDB or MySQL task. An interrupted initial snapshot is
 * repeated before streaming starts.
 */
public final class BinlogSourceTask extends SourceTask {

    private static final Logger LOG = LoggerFactory.getLogger(BinlogSourceTask.class);
    /** Keyed by connector name. */
    private static final Map<String, BinlogSourceTask> RUNNING = new ConcurrentHashMap<>();

    private final RowRecords records = new RowRecords();
    private final LockHeartbeat lockHeartbeat = new LockHeartbeat();
    private BinlogConfig config;
    private Heartbeats heartbeats;
    private CaptureLink link;
    private SnapshotWarnings snapshotWarnings;
    private StallDetector stallDetector;
    private Function<Predicate<ClassLoader>, ClassLoader> plugins = _ -> null;
    /** The position of the last polled record. */
    private BinlogPosition latest = BinlogPosition.NONE;
    /** The position to stream from until a later one is stored; none if an initial snapshot comes first. */
    private BinlogPosition streamFrom = BinlogPosition.NONE;
    /** An action to run before the next poll. It is retried if it fails because the server is unreachable. */
    private Runnable pending;
    /** Whether the server may have restarted with other settings since it was checked. */
    private boolean reconnected;
    // Written by the thread that starts and polls; read by the threads that stop and signal.
    private volatile DebeziumPlugin plugin;
    private volatile SourceTask debezium;
    private volatile RepeatedSnapshot snapshot;
    private volatile boolean started;
    private volatile boolean stopped;

    @Override
    public void start(Map<String, String> settings) {
        config = BinlogConfig.of(settings);
        MetricNames.register(config.connector(), config.debezium());
        heartbeats = config.hidesHeartbeats()
                ? Heartbeats.hidden(config.debezium().get("topic.prefix"))
                : Heartbeats.shown();
        Map<String, Object> stored = context.offsetStorageReader()
                .offset(Map.of("server", config.debezium().getOrDefault("topic.prefix", "")));
        link = CaptureLink.open(config);
        snapshotWarnings = new SnapshotWarnings(config.connector(), link.warnings());
        link.resends().restore(stored);
        stallDetector = StallDetector.of(config.debezium());
        startFrom(new BinlogPosition(stored), SnapshotMode.of(config.debezium()).eachStart());
        RUNNING.put(config.connector(), this);
    }

    /** @param forceSnapshot whether to repeat the snapshot although it was not interrupted */
    private void startFrom(BinlogPosition position, boolean forceSnapshot) {
        plugin = DebeziumPlugin.of(ServerKind.of(config.url()), plugins);
        link.openOwner(!position.isEmpty());
        Optional<Map<String, String>> wanted =
                Optional.ofNullable(link.owner()).flatMap(owner -> owner.snapshotSettings(config.debezium()));
        BinlogServer server = BinlogServer.query(plugin, config);
        server.checkPrerequisites(config);
        link.warnings().conditions(server.warnings(config));
        if ("ON".equals(server.settings().variables().get("gtid_mode"))
                && !config.debezium().containsKey("signal.data.collection")) {
            // With GTIDs, MySQL needs no signal table for incremental snapshots.
            config.debezium().putIfAbsent("read.only", "true");
        }
        SnapshotMode mode = SnapshotMode.of(config.debezium());
        streamFrom = position.isInterrupted() ? BinlogPosition.NONE : position;
        if (position.isEmpty()) {
            server.changes(config)
                    .forEach(change -> LOG.info("connector {} at {}: {}", config.connector(), config.server(), change));
        } else if (position.isInterrupted() && (mode.rows() || mode.custom()) || forceSnapshot || wanted.isPresent()) {
            String obstacle = !mode.changes()
                    ? "its snapshot.mode does not stream changes"
                    : BinlogServer.binlogFiles(plugin, config).contains(position.file())
                            ? ""
                            : "the server has purged binlog file " + position.file();
            if (obstacle.isEmpty()) {
                LOG.info(
                        "connector {}: repeating the snapshot, then streaming changes from {}",
                        config.connector(),
                        position.offset());
                if (position.isInterrupted()) {
                    snapshotWarnings.interrupted();
                }
                streamFrom = position.afterSnapshot();
                try (var _ = PluginScope.of(plugin.loader())) {
                    snapshot = new RepeatedSnapshot(link.newDebeziumTask(plugin), position);
                    snapshot.start(context, wanted.orElse(config.debezium()));
                    lockHeartbeat.track(snapshot.task());
                }
                return;
            }
            link.openOwner(false);
            snapshotWarnings.changesLost(
                    (position.isInterrupted() ? "its initial snapshot was interrupted, and " : "") + obstacle);
            streamFrom = BinlogPosition.NONE;
        }
        startDebeziumTask();
    }

    private void startDebeziumTask() {
        BinlogPosition start = streamFrom;
        started = false;
        try (var _ = PluginScope.of(plugin.loader())) {
            SourceTask task = link.newDebeziumTask(plugin);
            // Debezium reads its offset again when it restarts after a retriable error.
            task.initialize(TaskContexts.withMappedOffsets(
                    context,
                    stored -> started && stored != null && !new BinlogPosition(stored).isInterrupted()
                            ? stored
                            : start.offset()));
            debezium = task;
            task.start(start.isEmpty() ? config.debezium() : SnapshotMode.forRestart(config.debezium()));
            // A concurrent stop() may have cleared the field before the task started. poll() then stops it.
            debezium = task;
            lockHeartbeat.track(task);
            started = true;
        }
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
        if (snapshot != null && snapshot.isComplete()) {
            pending = this::startDebeziumTask;
        }
        OwnedCapture owner = link.owner();
        if (owner != null && pending == null && snapshot == null) {
            owner.beforePoll();
            pending = owner.isOutdated() ? () -> startFrom(latest.isEmpty() ? streamFrom : latest, false) : null;
        }
        if (pending != null && owner != null && !owner.isAllCommitted()) {
            return null;
        }
        if (pending != null) {
            stopReading();
            pending.run();
            pending = null;
        }
        RepeatedSnapshot currentSnapshot = snapshot;
        SourceTask task = debezium;
        if (stopped || currentSnapshot == null && task == null) {
            // stop() ran concurrently and may have missed the task that was just started.
            stopReading();
            return null;
        }
        List<SourceRecord> polled;
        try (var _ = PluginScope.of(plugin.loader())) {
            polled = currentSnapshot == null ? task.poll() : currentSnapshot.poll();
        } catch (RetriableException e) {
            reconnected = true;
            if (owner != null) {
                link.owner().interrupted();
            }
            BinlogPosition before = latest;
            boolean forceSnapshot = currentSnapshot != null;
            if (before.isInterrupted()
                    || !before.isEmpty() && SnapshotMode.of(config.debezium()).eachStart()) {
                // Debezium would take a new snapshot and miss the rows that are deleted until then.
                pending = () -> startFrom(before, forceSnapshot);
            }
            throw e;
        } finally {
            lockHeartbeat.track(currentSnapshot == null ? task : currentSnapshot.task());
        }
        polled = owner == null || polled == null ? polled : link.owner().polled(heartbeats.withoutTopic(polled));
        polled = link.resends().addToOffsets(polled == null ? List.of() : polled);
        stallDetector.onPoll(!polled.isEmpty(), System.nanoTime() / 1_000_000, config.server());
        // The runtime expects null for "no records"; Debezium returns an empty list. During a stop the queue is being
        // drained, so records before these may be missing.
        if (polled.isEmpty() || stopped) {
            return null;
        }
        if (reconnected) {
            refreshWarnings();
        }
        List<SourceRecord> changes = BinlogPosition.withoutInitialSchemaOffsets(polled);
        BinlogPosition reached = BinlogPosition.of(changes.getLast());
        latest = reached.isEmpty() ? latest : reached;
        if (currentSnapshot == null && !streamFrom.isEmpty() && reached.isInterrupted()) {
            snapshotWarnings.changesLost("the server has purged the binlog at the stored offset");
            streamFrom = BinlogPosition.NONE;
        }
        link.unsigned().addHeaders(changes);
        return records.complete(heartbeats.withoutTopic(changes));
    }

    private void refreshWarnings() {
        try {
            link.warnings().conditions(BinlogServer.query(plugin, config).warnings(config));
            reconnected = false;
        } catch (RetriableException e) {
            LOG.debug("connector {} cannot check the server yet", config.connector(), e);
        }
    }

    private void stopReading() {
        RepeatedSnapshot currentSnapshot = snapshot;
        SourceTask task = debezium;
        snapshot = null;
        debezium = null;
        if (currentSnapshot != null || task != null) {
            try (var _ = PluginScope.of(plugin.loader())) {
                if (currentSnapshot != null) {
                    currentSnapshot.stop();
                }
                if (task != null) {
                    TaskStopper.stop(task);
                }
            } finally {
                lockHeartbeat.stop();
            }
        }
    }

    @Override
    public void commitRecord(SourceRecord record, RecordMetadata metadata) throws InterruptedException {
        SourceTask task = debezium;
        if (task != null) {
            task.commitRecord(record, metadata);
        }
        if (link.owner() != null) {
            link.owner().committed(record, metadata);
        }
    }

    @Override
    public void commit() throws InterruptedException {
        SourceTask task = debezium;
        if (task != null) {
            task.commit();
        }
        if (link.owner() != null) {
            link.owner().report();
        }
    }

    @Override
    public void stop() {
        stopped = true;
        if (config != null) {
            RUNNING.remove(config.connector(), this);
            MetricNames.release(config.connector());
        }
        stopReading();
        if (link != null) {
            link.close();
        }
    }

    /** The runtime finds this method by name and calls it before {@link #start}. */
    public void usePlugins(Function<Predicate<ClassLoader>, ClassLoader> finder) {
        plugins = finder;
    }

    /** The runtime finds this method by name and shows the warnings in the task's status. */
    public List<String> taskWarnings() {
        return Stream.concat(
                        OwnedCapture.relevant(link.owner(), link.warnings().all()).stream(),
                        link.resends().warnings().stream())
                .toList();
    }

    /** The runtime finds this method by name. A row can be far larger than Kafka's default limit. */
    public static int largestRecordBytes() {
        return 64 << 20;
    }

    /** The runtime finds this method by name. Large batches speed up snapshots of millions of rows. */
    public static int producerBatchSize() {
        return 128 * 1024;
    }

    @Override
    public String version() {
        return new BinlogSourceConnector().version();
    }

    static Optional<BinlogSourceTask> find(String connector) {
        return Optional.ofNullable(RUNNING.get(connector));
    }

    /**
     * Sends a signal to Debezium. Uses reflection, because Debezium and the hooks are in another class loader.
     *
     * @param data JSON
     * @return the signal's id
     */
    String signal(String type, String data) {
        SourceTask task = debezium;
        if (task == null) {
            throw new ConnectException(
                    "connector " + config.connector() + " is not streaming changes yet; retry later");
        }
        String id = UUID.randomUUID().toString();
        try (var _ = PluginScope.of(plugin.loader())) {
            plugin.signalMethod().invoke(null, task, id, type, data);
        } catch (ReflectiveOperationException e) {
            throw new ConnectException(
                    "cannot send a signal to the Debezium task of connector " + config.connector() + ": " + e, e);
        }
        return id;
    }
}
