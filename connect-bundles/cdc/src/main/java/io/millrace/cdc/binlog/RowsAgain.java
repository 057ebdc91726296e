package io.millrace.cdc.binlog;

import io.millrace.cdc.Beginning;
import io.millrace.cdc.Stopping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * All rows once more, after their first reading was interrupted. They keep the position at which that began: where this is interrupted too they come again, and what has
 * changed since that position comes after them. To be called, like everything else of Debezium's plugin, in its scope.
 */
final class RowsAgain {

    private static final Set<String> OF_CHANGES = Set.of("heartbeat.action.query", "signal.data.collection", "signal.enabled.channels", "notification.enabled.channels");

    private final SourceTask snapshot;
    private final BinlogPosition position;
    private boolean complete;

    RowsAgain(SourceTask snapshot, BinlogPosition position) {
        this.snapshot = snapshot;
        this.position = position;
    }

    void start(SourceTaskContext context, Map<String, String> debezium) {
        Map<String, String> settings = new HashMap<>(debezium);
        settings.keySet().removeAll(OF_CHANGES);
        settings.put("snapshot.mode", "initial_only");
        // It tells with a heartbeat that it is done, and only if there are any.
        settings.put("heartbeat.interval.ms", "10000");
        // Tables may be others by now than they were at the position; the capture's own history goes on from there, as the log tells.
        settings.put("schema.history.internal", "io.debezium.relational.history.MemorySchemaHistory");
        snapshot.initialize(Beginning.of(context, settings));
        snapshot.start(settings);
    }

    /** @return maybe nothing */
    List<SourceRecord> poll() throws InterruptedException {
        List<SourceRecord> polled = snapshot.poll();
        List<SourceRecord> rows = new ArrayList<>();
        for (SourceRecord record : polled == null ? List.<SourceRecord>of() : polled) {
            if (record.valueSchema() != null && String.valueOf(record.valueSchema().name()).endsWith(".Heartbeat")) {
                complete |= !BinlogPosition.of(record).isInterrupted();
            } else {
                rows.add(new SourceRecord(record.sourcePartition(), position.offset(), record.topic(), record.kafkaPartition(), record.keySchema(), record.key(), record.valueSchema(),
                        record.value(), record.timestamp(), record.headers()));
            }
        }
        return rows;
    }

    SourceTask task() {
        return snapshot;
    }

    /** Whether all of them were polled. */
    boolean isComplete() {
        return complete;
    }

    void stop() {
        Stopping.stop(snapshot);
    }
}
