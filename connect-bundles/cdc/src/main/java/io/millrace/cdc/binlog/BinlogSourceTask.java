package io.millrace.cdc.binlog;

import io.millrace.api.plugin.PluginScope;
import io.millrace.cdc.Beginning;
import io.millrace.cdc.Heartbeats;
import io.millrace.cdc.MetricNames;
import io.millrace.cdc.SnapshotMode;
import io.millrace.cdc.Stall;
import io.millrace.cdc.Stopping;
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

/** Debezium's task for the kind of server, after a look at what the server lacks. Where its first reading of the rows was interrupted, they come again before it. */
public final class BinlogSourceTask extends SourceTask {

    private static final Logger LOG = LoggerFactory.getLogger(BinlogSourceTask.class);
    /** By the connectors' names. */
    private static final Map<String, BinlogSourceTask> RUNNING = new ConcurrentHashMap<>();

    private final RowRecords records = new RowRecords();
    private final LockHeartbeat lockHeartbeat = new LockHeartbeat();
    private BinlogConfig config;
    private Heartbeats heartbeats;
    private CaptureLink link;
    private Stall stall;
    private Function<Predicate<ClassLoader>, ClassLoader> plugins = _ -> null;
    /** Of the last record that was polled. */
    private BinlogPosition latest = BinlogPosition.NONE;
    /** Where changes are read from as long as no later place is stored; none if the rows that are there come first. */
    private BinlogPosition from = BinlogPosition.NONE;
    /** To be done before anything more is polled, and again if it fails because the server is away. */
    private Runnable pending;
    // Set by the thread that starts and polls, read by those that stop and ask.
    private volatile DebeziumPlugin plugin;
    private volatile SourceTask debezium;
    private volatile RowsAgain rows;
    private volatile boolean begun;
    private volatile boolean stopped;

    @Override
    public void start(Map<String, String> given) {
        config = BinlogConfig.of(given);
        MetricNames.take(config.connector(), config.debezium());
        heartbeats = config.hidesHeartbeats() ? Heartbeats.hidden(config.debezium().get("topic.prefix")) : Heartbeats.shown();
        Map<String, Object> stored = context.offsetStorageReader().offset(Map.of("server", config.debezium().getOrDefault("topic.prefix", "")));
        link = CaptureLink.open(config);
        link.resends().restore(stored);
        stall = Stall.of(config.debezium());
        begin(new BinlogPosition(stored), SnapshotMode.of(config.debezium()).eachStart());
        RUNNING.put(config.connector(), this);
    }

    /** @param rowsFirst whether they are to come although their first reading was not interrupted */
    private void begin(BinlogPosition position, boolean rowsFirst) {
        plugin = DebeziumPlugin.of(config.address().kind(), plugins);
        BinlogServer server = BinlogServer.ask(plugin, config);
        server.require(config);
        link.warnings().conditions(server.warnings(config));
        if ("ON".equals(server.variables().get("gtid_mode")) && !config.debezium().containsKey("signal.data.collection")) {
            // With GTIDs, MySQL needs no signal table to send rows again.
            config.debezium().putIfAbsent("read.only", "true");
        }
        SnapshotMode mode = SnapshotMode.of(config.debezium());
        from = position.isInterrupted() ? BinlogPosition.NONE : position;
        if (position.none()) {
            server.changes(config).forEach(change -> LOG.info("connector {} at {}: {}", config.connector(), config.server(), change));
        } else if (position.isInterrupted() && (mode.rows() || mode.own()) || rowsFirst) {
            String obstacle = !mode.changes() ? "its snapshot.mode has no changes read"
                    : BinlogServer.logs(plugin, config).contains(position.file()) ? "" : "the server has thrown its log of that time (" + position.file() + ") away";
            if (obstacle.isEmpty()) {
                LOG.info("connector {}: all rows come again first, and then what has changed since {}", config.connector(), position.offset());
                from = position.afterSnapshot();
                try (var _ = PluginScope.of(plugin.loader())) {
                    rows = new RowsAgain(link.newDebeziumTask(plugin), position);
                    rows.start(context, config.debezium());
                    lockHeartbeat.follow(rows.task());
                }
                return;
            }
            LOG.warn(SnapshotMode.anew(config.connector(), (position.isInterrupted() ? "the first reading of its rows was interrupted, and " : "") + obstacle));
            from = BinlogPosition.NONE;
        }
        readChanges();
    }

    private void readChanges() {
        BinlogPosition begins = from;
        begun = false;
        try (var _ = PluginScope.of(plugin.loader())) {
            SourceTask task = link.newDebeziumTask(plugin);
            // Debezium reads its position again after an interruption.
            task.initialize(Beginning.from(context, stored -> begun && stored != null && !new BinlogPosition(stored).isInterrupted() ? stored : begins.offset()));
            debezium = task;
            task.start(begins.none() ? config.debezium() : SnapshotMode.begun(config.debezium()));
            lockHeartbeat.follow(task);
            begun = true;
        }
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
        if (rows != null && rows.isComplete()) {
            pending = this::readChanges;
        }
        if (pending != null) {
            stopReading();
            pending.run();
            pending = null;
        }
        RowsAgain reading = rows;
        SourceTask task = debezium;
        if (stopped || reading == null && task == null) {
            // Meanwhile, so that what was begun here may not have been there yet.
            stopReading();
            return null;
        }
        List<SourceRecord> polled;
        try (var _ = PluginScope.of(plugin.loader())) {
            polled = reading == null ? task.poll() : reading.poll();
        } catch (RetriableException e) {
            BinlogPosition before = latest;
            boolean rowsFirst = reading != null;
            if (before.isInterrupted() || !before.none() && SnapshotMode.of(config.debezium()).eachStart()) {
                // Debezium would read the rows anew, and not tell of those that are deleted until then.
                pending = () -> begin(before, rowsFirst);
            }
            throw e;
        } finally {
            lockHeartbeat.follow(reading == null ? task : reading.task());
        }
        polled = link.resends().stamp(polled == null ? List.of() : polled);
        stall.polled(!polled.isEmpty(), System.nanoTime() / 1_000_000, config.server());
        // The runtime takes null for "nothing yet"; Debezium says it with an empty list. While it is stopped, something may be lacking before these.
        if (polled.isEmpty() || stopped) {
            return null;
        }
        List<SourceRecord> told = BinlogPosition.withoutThoseOfDefinitions(polled);
        BinlogPosition reached = BinlogPosition.of(told.getLast());
        latest = reached.none() ? latest : reached;
        if (reading == null && !from.none() && reached.isInterrupted()) {
            LOG.warn(SnapshotMode.anew(config.connector(), "the server has thrown away its log since the last change that was read"));
            from = BinlogPosition.NONE;
        }
        link.unsigned().addHeaders(told);
        return records.complete(heartbeats.withoutTopic(told));
    }

    private void stopReading() {
        RowsAgain reading = rows;
        SourceTask task = debezium;
        rows = null;
        debezium = null;
        if (reading != null || task != null) {
            try (var _ = PluginScope.of(plugin.loader())) {
                if (reading != null) {
                    reading.stop();
                }
                if (task != null) {
                    Stopping.stop(task);
                }
            } finally {
                lockHeartbeat.end();
            }
        }
    }

    @Override
    public void commitRecord(SourceRecord record, RecordMetadata metadata) throws InterruptedException {
        SourceTask task = debezium;
        if (task != null) {
            task.commitRecord(record, metadata);
        }
    }

    @Override
    public void commit() throws InterruptedException {
        SourceTask task = debezium;
        if (task != null) {
            task.commit();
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

    /** Millrace looks for this by its name, and calls it before the start. */
    public void usePlugins(Function<Predicate<ClassLoader>, ClassLoader> finder) {
        plugins = finder;
    }

    /** Millrace looks for this by its name, and shows them in the task's status. */
    public List<String> taskWarnings() {
        return Stream.concat(link.warnings().all().stream(), link.resends().warnings().stream()).toList();
    }

    /** Millrace looks for this by its name: a row may be far larger than Kafka's default limit. */
    public static int largestRecordBytes() {
        return 64 << 20;
    }

    /** Millrace looks for this by its name: tables come by the million rows. */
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
     * Asks Debezium. Its classes, and those of ours that know them, are those of another plugin.
     *
     * @param data JSON
     * @return the signal's id
     */
    String signal(String type, String data) {
        SourceTask task = debezium;
        if (task == null) {
            throw new ConnectException("connector " + config.connector() + " does not read changes yet; try again later");
        }
        String id = UUID.randomUUID().toString();
        try (var _ = PluginScope.of(plugin.loader())) {
            plugin.loader().loadClass(SignalsLoader.HOOKS + "LogSignals").getMethod("send", SourceTask.class, String.class, String.class, String.class).invoke(null, task, id, type, data);
        } catch (ReflectiveOperationException e) {
            throw new ConnectException("Debezium takes no signals for connector " + config.connector() + ": " + e, e);
        }
        return id;
    }
}
