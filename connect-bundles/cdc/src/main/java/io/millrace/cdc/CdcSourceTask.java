package io.millrace.cdc;

import io.millrace.cdc.owned.OwnedCapture;
import io.millrace.cdc.stream.LowLatencyTask;
import io.millrace.cdc.stream.TableTopics;
import io.millrace.cdc.type.ColumnConverter;
import io.millrace.cdc.type.ReleasedForms;
import io.millrace.cdc.type.RowRecords;
import io.millrace.cdc.type.TypeRegistryConnections;
import io.millrace.database.plugin.Drivers;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Debezium's task. The server is told that a position was reached only from {@link #commit}, which the runtime calls after the records and
 * their position were committed: what the server may forget is always safe here.
 */
public final class CdcSourceTask extends SourceTask {

    private static final Logger LOG = LoggerFactory.getLogger(CdcSourceTask.class);
    private static final int PAUSE_SECONDS = 5;
    private static final int COMMIT_LOOK_MS = 10;

    private final RowRecords records = new RowRecords();
    private final CountDownLatch stopping = new CountDownLatch(1);
    /** Records with a topic that were polled and are not committed. */
    private final AtomicLong uncommitted = new AtomicLong();
    private Map<String, String> properties;
    private Heartbeats heartbeats;
    private StallDetector stall;
    private volatile Preparation.Prepared prepared;
    /** What came last; null if nothing has. */
    private SourceRecord latest;
    // Set by the polling thread, read by those that commit and stop.
    private volatile LowLatencyTask debezium = new LowLatencyTask(this::checkHistory);
    private volatile RunningCapture running;
    private volatile AddedRows added;
    /** Null unless a SQL source owns the connector. */
    private volatile OwnedCapture owner;
    private volatile boolean begun;
    private volatile boolean committed;

    /** A server that is away is no failure: {@link #poll} goes on trying for as long as it takes. */
    @Override
    public void start(Map<String, String> given) {
        properties = new HashMap<>(given);
        TypeRegistryConnections.addTo(properties);
        String url = properties.remove(CaptureConfig.URL);
        if (url != null) {
            CaptureConfig.connection(url).forEach(properties::putIfAbsent);
        }
        heartbeats = Heartbeats.of(given);
        running = RunningCapture.register(CaptureConfig.name(given).connector());
        try {
            begin();
        } catch (RetriableException e) {
            LOG.warn("{}; retrying every {} s", e.getMessage(), PAUSE_SECONDS);
        } catch (RuntimeException e) {
            running.unregister();
            releaseOwner();
            throw e;
        }
        if (CaptureConfig.streams(given) && "pgoutput".equals(given.get("plugin.name"))) {
            Thread.ofVirtual().name("capture-publication-watch").start(() -> PublicationWatch.run(running, () -> prepared, stopping));
        }
    }

    private void begin() {
        Map<String, String> partition = Map.of("server", properties.get("topic.prefix"));
        Position stored = new Position(context.offsetStorageReader().offset(partition));
        if (owner != null) {
            owner.reportRemaining();
        }
        releaseOwner();
        owner = OwnedCapture.open(properties, !stored.none(), true);
        if (owner != null) {
            running.setOwnerSnapshots(table -> owner.requestSnapshot(TableTopics.topic(properties, table.schema(), table.name())));
        }
        prepared = owner == null ? Preparation.of(properties, stored, running.warnings())
                : Preparation.of(OwnedCapture.withTransactions(owner.settings(properties)), stored, running.warnings(), owner.snapshots());
        if (prepared.position().none()) {
            committed = false;
            latest = null;
        }
        properties = SnapshotMode.forRestart(properties);
        running.warnings().conditions(prepared.warnings());
        // An idle server sends something only if the heartbeat writes to it, which a standby does not allow.
        stall = prepared.debezium().getOrDefault("heartbeat.action.query", "").isBlank() ? new StallDetector(0) : StallDetector.of(properties);
        MetricNames.register(CaptureConfig.name(properties).connector(), prepared.debezium());
        if (prepared.rows().isEmpty()) {
            readChanges();
        } else {
            LOG.info("taking a snapshot of {} before streaming changes", prepared.rows());
            added = new AddedRows(context, prepared, partition);
            running.setPhase("reads a snapshot of " + prepared.rows());
            stopIfMissed();
        }
    }

    /** The server may have been restored while the connection was down. {@link Preparation} decides what follows. */
    private void checkHistory() {
        Position position = latest == null ? prepared.position() : new Position(new HashMap<>(latest.sourceOffset()));
        try (Sql sql = CaptureConfig.connect(properties)) {
            Optional<String> loss = LostChanges.find(sql, prepared.debezium(), position);
            if (loss.isPresent()) {
                running.requestRestart();
                throw new RetriableException(loss.get());
            }
        } catch (SQLException e) {
            throw new RetriableException(e.getMessage(), e);
        }
    }

    private void readChanges() {
        Preparation.Prepared begins = prepared;
        // Debezium reads its position again after an interruption.
        debezium.initialize(TaskContexts.withMappedOffsets(context, stored -> committed && !(begins.again() && begins.stored().offset().equals(stored)) ? stored : begins.position().offset()));
        if (owner != null) {
            debezium.onRelationMessage(owner::received);
        }
        begun = true;
        ColumnConverter.start(prepared.debezium(), () -> debezium.start(prepared.debezium()));
        running.setDebeziumTask(debezium);
        stopIfMissed();
    }

    /** A concurrent {@link #stop} misses a reader that a poll is just starting, and that reader would hold the slot. */
    private void stopIfMissed() {
        if (stopping.getCount() == 0) {
            stop();
        }
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
        running.throwIfFailed();
        if (owner != null && begun && running.isStreaming()) {
            owner.beforePoll();
            if (owner.isOutdated()) {
                running.requestRestart();
            }
        }
        List<SourceRecord> polled = next();
        polled = owner == null || polled == null ? polled : owner.polled(polled);
        // While it is stopped, something may be lacking before these.
        if (polled == null || polled.isEmpty() || stopping.getCount() == 0) {
            return null;
        }
        latest = polled.getLast();
        uncommitted.addAndGet(polled.stream().filter(record -> record.topic() != null).count());
        return records.complete(polled);
    }

    private List<SourceRecord> next() throws InterruptedException {
        if (added != null) {
            List<SourceRecord> rows = added.poll();
            if (rows != null || !added.arrived() || stopping.getCount() == 0) {
                return rows;
            }
            if (!prepared.added().isEmpty()) {
                prepared.rowsAreTaken();
            }
            added.stop();
            added = null;
            readChanges();
        } else if (!begun) {
            if (stopping.await(PAUSE_SECONDS, TimeUnit.SECONDS)) {
                return null;
            }
            begin();
            if (!begun) {
                return null;
            }
        } else if (running.isRestartRequested()) {
            beginAgain();
            return null;
        }
        if (stopping.getCount() == 0) {
            return null;
        }
        List<SourceRecord> changes;
        try {
            changes = ColumnConverter.polling(prepared.debezium(), debezium::poll);
        } catch (RetriableException e) {
            if (owner != null) {
                // Debezium would repeat the records that are not committed yet.
                running.requestRestart();
            }
            if (latest != null && (new Position(new HashMap<>(latest.sourceOffset())).isInterrupted(prepared.debezium()) || SnapshotMode.of(prepared.debezium()).eachStart())) {
                // Debezium would make another snapshot, and not tell of rows that are deleted until then.
                running.requestRestart();
            }
            // Debezium says what it wanted to do, and only below what is in the way.
            Throwable cause = e;
            while (cause.getCause() != null && cause.getCause().getMessage() != null) {
                cause = cause.getCause();
            }
            throw new RetriableException("cannot read changes from " + CaptureConfig.address(properties) + ": " + cause.getMessage(), e);
        } catch (ConnectException e) {
            if (prepared.published().isEmpty() || !PublicationWatch.isDropped(prepared)) {
                throw e;
            }
            running.requestRestart();
            return null;
        }
        stall.onPoll(changes != null && !changes.isEmpty(), System.nanoTime() / 1_000_000, CaptureConfig.address(properties));
        // The runtime takes null for "nothing yet"; Debezium says it with an empty list.
        return changes == null || changes.isEmpty() ? null : withoutTruncates(heartbeats.withoutTopic(changes));
    }

    /** Their positions stay. */
    private List<SourceRecord> withoutTruncates(List<SourceRecord> changes) {
        if (!Boolean.parseBoolean(properties.get(CaptureConfig.SKIPS_TRUNCATE)) || changes.stream().noneMatch(CdcSourceTask::truncates)) {
            return changes;
        }
        return changes.stream().map(record -> {
            if (!truncates(record)) {
                return record;
            }
            Struct source = ((Struct) record.value()).getStruct("source");
            running.warnings().add(Warnings.skippedTruncate(source.get("schema") + "." + source.get("table")));
            return new SourceRecord(record.sourcePartition(), record.sourceOffset(), null, null, null);
        }).toList();
    }

    private static boolean truncates(SourceRecord record) {
        return record.key() == null && record.value() instanceof Struct change && change.schema().field("op") != null && "t".equals(change.get("op"));
    }

    /** Millrace looks for this by its name, and shows them in the task's status. */
    public List<String> taskWarnings() {
        return OwnedCapture.relevant(owner, running.warnings().all());
    }

    /** Millrace looks for this by its name: a row may be far larger than Kafka's default limit. */
    public static int largestRecordBytes() {
        return 64 << 20;
    }

    /** From the position of the last record, which has to be stored for that. */
    private void beginAgain() throws InterruptedException {
        if (uncommitted.get() > 0) {
            stopping.await(COMMIT_LOOK_MS, TimeUnit.MILLISECONDS);
            return;
        }
        begun = false;
        TaskStopper.stop(debezium);
        debezium = new LowLatencyTask(this::checkHistory);
        begin();
    }

    @Override
    public void commitRecord(SourceRecord record, RecordMetadata metadata) throws InterruptedException {
        committed = true;
        if (owner != null) {
            owner.committed(record, metadata);
        }
        if (record.topic() != null) {
            uncommitted.decrementAndGet();
        }
        AddedRows rows = added;
        if (rows == null) {
            debezium.commitRecord(record, metadata);
        } else {
            rows.committed();
        }
    }

    @Override
    public void commit() throws InterruptedException {
        if (begun) {
            debezium.commit();
        }
        if (owner != null) {
            owner.report();
        }
    }

    private void releaseOwner() {
        if (owner != null) {
            owner.close();
        }
    }

    @Override
    public void stop() {
        stopping.countDown();
        releaseOwner();
        RunningCapture ended = running;
        if (ended != null) {
            ended.unregister();
            MetricNames.release(CaptureConfig.name(properties).connector());
        }
        AddedRows rows = added;
        if (rows != null) {
            rows.stop();
        }
        if (begun) {
            TaskStopper.stop(debezium);
        }
        Drivers.deregister();
    }

    /** Millrace looks for this by its name: tables come by the million rows. */
    public static int producerBatchSize() {
        return 128 * 1024;
    }

    @Override
    public String version() {
        return ReleasedForms.VERSION;
    }
}
