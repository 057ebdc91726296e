package io.millrace.cdc;

import io.debezium.connector.common.BaseSourceTask;
import io.debezium.pipeline.signal.SignalRecord;
import io.millrace.cdc.stream.StreamSignals;
import io.millrace.database.sql.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.connect.errors.ConnectException;

/** The state of a CDC task in this process, for threads that report its status or send it requests. Thread-safe. */
final class RunningCapture {

    /** Keyed by connector name. */
    private static final Map<String, RunningCapture> RUNNING = new ConcurrentHashMap<>();

    private final String connector;
    private final Warnings warnings = new Warnings();
    private volatile BaseSourceTask<?, ?> debezium;
    private volatile String phase = "waits for the server";
    private volatile String failure;
    private volatile boolean restartRequested;
    private volatile Consumer<TableName> ownerSnapshots = _ -> {};

    private RunningCapture(String connector) {
        this.connector = connector;
    }

    static RunningCapture register(String connector) {
        RunningCapture capture = new RunningCapture(connector);
        RUNNING.put(connector, capture);
        return capture;
    }

    static Optional<RunningCapture> find(String connector) {
        return Optional.ofNullable(RUNNING.get(connector));
    }

    Warnings warnings() {
        return warnings;
    }

    void unregister() {
        RUNNING.remove(connector, this);
        debezium = null;
    }

    // --- called by the task

    /** @param description the phase of a task whose Debezium task is not running */
    void setPhase(String description) {
        phase = description;
        debezium = null;
        restartRequested = false;
    }

    void setDebeziumTask(BaseSourceTask<?, ?> reader) {
        debezium = reader;
        restartRequested = false;
    }

    /** @throws ConnectException if {@link #fail} was called */
    void throwIfFailed() {
        if (failure != null) {
            throw new ConnectException(failure);
        }
    }

    void setOwnerSnapshots(Consumer<TableName> requests) {
        ownerSnapshots = requests;
    }

    /** A SQL source that owns the connector does not read incremental snapshots, and takes its own. */
    void requestOwnerSnapshot(TableName table) {
        ownerSnapshots.accept(table);
    }

    boolean isRestartRequested() {
        return restartRequested;
    }

    // --- called by other threads

    String phase() {
        BaseSourceTask<?, ?> reader = debezium;
        if (reader == null) {
            return phase;
        }
        SnapshotNotifications notifications = SnapshotNotifications.of(reader);
        return notifications.isInitialSnapshotRunning()
                ? "reads the initial snapshot"
                : notifications.isIncrementalSnapshotRunning()
                        ? "reads changes and an incremental snapshot"
                        : "reads changes";
    }

    List<Map<String, Object>> notifications() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader == null ? List.of() : SnapshotNotifications.of(reader).recent();
    }

    /** Whether an incremental snapshot is running or requested. */
    boolean hasIncrementalSnapshot() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader != null
                && (StreamSignals.of(reader).hasPending()
                        || SnapshotNotifications.of(reader).isIncrementalSnapshotRunning());
    }

    /** Whether the task is streaming changes with the current set of tables. */
    boolean isStreaming() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader != null
                && !restartRequested
                && !SnapshotNotifications.of(reader).isInitialSnapshotRunning();
    }

    int completedSnapshots() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader == null ? 0 : SnapshotNotifications.of(reader).completedSnapshots();
    }

    /** Makes the task fail at its next poll. */
    void fail(String reason) {
        failure = reason;
    }

    /** Releases the slot of a paused task, which does not poll and so does not notice that it has failed. */
    void stopReading() {
        BaseSourceTask<?, ?> reader = debezium;
        if (failure != null && reader != null) {
            setPhase("has lost its replication slot");
            reader.stop();
        }
    }

    /** Makes the task restart from its current offset, because the captured tables have changed. */
    void requestRestart() {
        restartRequested = true;
    }

    /**
     * Queues a signal for the task.
     *
     * @param data JSON, as Debezium documents it for the type
     * @param lsn the task streams changes up to this LSN before it processes the signal
     * @return the signal's id
     * @throws ConnectException if the task cannot accept signals yet
     */
    String signal(String type, String data, long lsn) {
        BaseSourceTask<?, ?> reader = debezium;
        if (reader == null) {
            throw new ConnectException(
                    "connector " + connector + " is not streaming changes yet: it " + phase() + "; retry later");
        }
        String id = UUID.randomUUID().toString();
        StreamSignals.of(reader).send(new SignalRecord(id, type, data, Map.of()), lsn);
        return id;
    }
}
