package io.millrace.connect.task;

import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Estimates how far a source task is behind its system. A poll without records means that it has caught up, and a change
 * event in Debezium's format says when it was committed. Written by the task's thread, read by any.
 */
public final class SourceDelay {

    /** Longer than the poll interval of most connectors. */
    private static final long MAX_AGE_MS = 15_000;
    /** Tombstones, heartbeats and transaction events may follow the last change of a batch. */
    private static final int LOOK_BACK = 4;

    private static final Set<String> NO_SNAPSHOT_FOLLOWS = Set.of("false", "last", "incremental");

    private record Estimate(long delayMs, long timeMs) {}

    private volatile Estimate estimate;
    private boolean inSnapshot;

    /** @param records null or empty if the poll had none */
    public void polled(List<SourceRecord> records, long nowMs) {
        if (records == null || records.isEmpty()) {
            estimate = inSnapshot ? null : new Estimate(0, nowMs);
            return;
        }
        for (SourceRecord record : records.subList(Math.max(0, records.size() - LOOK_BACK), records.size())) {
            Object source = record == null ? null : field(record.value(), "source");
            if (field(source, "ts_ms") instanceof Long committedMs) {
                inSnapshot = field(source, "snapshot") instanceof String phase && !NO_SNAPSHOT_FOLLOWS.contains(phase);
                estimate = inSnapshot ? null : new Estimate(Math.max(0, nowMs - committedMs), nowMs);
            }
        }
    }

    private static Object field(Object value, String name) {
        return value instanceof Struct struct && struct.schema().field(name) != null ? struct.get(name) : null;
    }

    /** Returns the delay in milliseconds, or null if it is unknown. */
    Long millis(long nowMs) {
        Estimate last = estimate;
        return last == null || nowMs - last.timeMs > MAX_AGE_MS ? null : last.delayMs;
    }
}
