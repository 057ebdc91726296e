package io.millrace.cdc.binlog;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;

/** A binlog position, stored as the source offset of records. The offset is null for a new connector. */
record BinlogPosition(Map<String, Object> offset) {

    static final BinlogPosition NONE = new BinlogPosition(null);

    private static final String SNAPSHOT = "snapshot";
    /** Debezium's markers for the initial snapshot; versions before 3.0 wrote {@code true}. */
    private static final Set<String> INITIAL_SNAPSHOT = Set.of("INITIAL", "true");

    static BinlogPosition of(SourceRecord record) {
        return new BinlogPosition(record.sourceOffset() == null ? null : new HashMap<>(record.sourceOffset()));
    }

    /**
     * Removes the offsets from the schema change records that precede the snapshot rows. The schema history is still
     * incomplete at that point and streaming cannot resume from it, so a restart must start from scratch.
     */
    static List<SourceRecord> withoutInitialSchemaOffsets(List<SourceRecord> records) {
        return records.stream().noneMatch(BinlogPosition::isInitialSchemaRecord)
                ? records
                : records.stream()
                        .map(record -> !isInitialSchemaRecord(record)
                                ? record
                                : new SourceRecord(
                                        record.sourcePartition(),
                                        null,
                                        record.topic(),
                                        record.kafkaPartition(),
                                        record.keySchema(),
                                        record.key(),
                                        record.valueSchema(),
                                        record.value(),
                                        record.timestamp(),
                                        record.headers()))
                        .toList();
    }

    private static boolean isInitialSchemaRecord(SourceRecord record) {
        return record.valueSchema() != null
                && String.valueOf(record.valueSchema().name()).endsWith(".SchemaChangeValue")
                && of(record).isInterrupted();
    }

    boolean isEmpty() {
        return offset == null;
    }

    /** Whether the initial snapshot was in progress. The position is then the one at which the snapshot started. */
    boolean isInterrupted() {
        return offset != null && INITIAL_SNAPSHOT.contains(String.valueOf(offset.get(SNAPSHOT)));
    }

    /** Returns the same position without the snapshot marker, for streaming after the snapshot. */
    BinlogPosition afterSnapshot() {
        Map<String, Object> after = new HashMap<>(offset);
        after.remove(SNAPSHOT);
        return new BinlogPosition(after);
    }

    /** Returns the name of the binlog file. */
    String file() {
        return String.valueOf(offset.get("file"));
    }
}
