package io.millrace.cdc.binlog;

import io.millrace.cdc.TaskContexts;
import io.millrace.cdc.TaskStopper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Repeats an interrupted initial snapshot. Its records keep the offset at which the first attempt started. If it is
 * interrupted too, it is repeated again; afterwards streaming resumes from that offset. Like all calls into Debezium's
 * plugin, these methods must run in the plugin's scope.
 */
final class RepeatedSnapshot {

    static final String TEMPORARY_HISTORY = "io.debezium.relational.history.MemorySchemaHistory";

    private static final Set<String> STREAMING_SETTINGS = Set.of(
            "heartbeat.action.query",
            "signal.data.collection",
            "signal.enabled.channels",
            "notification.enabled.channels");

    private final SourceTask snapshot;
    private final BinlogPosition position;
    private boolean complete;

    RepeatedSnapshot(SourceTask snapshot, BinlogPosition position) {
        this.snapshot = snapshot;
        this.position = position;
    }

    void start(SourceTaskContext context, Map<String, String> debezium) {
        Map<String, String> settings = new HashMap<>(debezium);
        settings.keySet().removeAll(STREAMING_SETTINGS);
        settings.put("snapshot.mode", "initial_only");
        // Debezium marks the end of the snapshot with a heartbeat, but only if heartbeats are enabled.
        settings.put("heartbeat.interval.ms", "10000");
        // The tables may have been altered since the offset. The connector's own schema history must continue from that
        // offset, so this snapshot uses a temporary one.
        settings.put("schema.history.internal", TEMPORARY_HISTORY);
        snapshot.initialize(TaskContexts.withoutOffsets(context, settings));
        snapshot.start(settings);
    }

    /** @return a possibly empty list */
    List<SourceRecord> poll() throws InterruptedException {
        List<SourceRecord> polled = snapshot.poll();
        List<SourceRecord> rows = new ArrayList<>();
        for (SourceRecord record : polled == null ? List.<SourceRecord>of() : polled) {
            if (record.valueSchema() != null
                    && String.valueOf(record.valueSchema().name()).endsWith(".Heartbeat")) {
                complete |= !BinlogPosition.of(record).isInterrupted();
            } else {
                rows.add(new SourceRecord(
                        record.sourcePartition(),
                        position.offset(),
                        record.topic(),
                        record.kafkaPartition(),
                        record.keySchema(),
                        record.key(),
                        record.valueSchema(),
                        record.value(),
                        record.timestamp(),
                        record.headers()));
            }
        }
        return rows;
    }

    SourceTask task() {
        return snapshot;
    }

    /** Whether all rows have been polled. */
    boolean isComplete() {
        return complete;
    }

    void stop() {
        TaskStopper.stop(snapshot);
    }
}
