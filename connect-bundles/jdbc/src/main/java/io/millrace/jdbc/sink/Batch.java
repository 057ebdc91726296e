package io.millrace.jdbc.sink;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/** Records to be written in one transaction, with their row changes. Not thread-safe. */
final class Batch {

    private static final int SAMPLES = 20;
    /** The most rows that may queue behind the batch in flight and share a transaction. */
    private static final int MAX_ROWS = 6_000;
    /** Small rows are written so quickly that more of them are needed to amortize a commit. */
    private static final int MAX_SMALL_ROWS = 16_000;

    private static final int SMALL_ROW_LENGTH = 200;
    private static final int SMALL_ROW_COLUMNS = 12;

    private final List<SinkRecord> records;
    private final List<Change> changes;
    private final Map<TopicPartition, Long> nextOffsets;
    private final int epoch;

    /**
     * @param nextOffsets the offset after the records, per partition; empty if offsets are not stored in the database
     * @param epoch       the epoch of the cached table metadata and offsets from which the batch was built
     */
    Batch(Collection<SinkRecord> records, List<Change> changes, Map<TopicPartition, Long> nextOffsets, int epoch) {
        this.records = new ArrayList<>(records);
        this.changes = new ArrayList<>(changes);
        this.nextOffsets = new HashMap<>(nextOffsets);
        this.epoch = epoch;
    }

    /** Estimates the total length of a row's strings and byte arrays from a sample. */
    long averageRowLength() {
        int step = Math.max(1, changes.size() / SAMPLES);
        long length = 0;
        int rows = 0;
        for (int i = 0; i < changes.size(); i += step) {
            for (Object value : changes.get(i).values()) {
                length +=
                        value instanceof String text ? text.length() : value instanceof byte[] bytes ? bytes.length : 0;
            }
            rows++;
        }
        return rows == 0 ? 0 : length / rows;
    }

    boolean isFull() {
        boolean small = !changes.isEmpty()
                && changes.getLast().values().length <= SMALL_ROW_COLUMNS
                && averageRowLength() <= SMALL_ROW_LENGTH;
        return records.size() >= (small ? MAX_SMALL_ROWS : MAX_ROWS);
    }

    /** Appends a later batch. */
    void add(Batch later) {
        records.addAll(later.records);
        changes.addAll(later.changes);
        nextOffsets.putAll(later.nextOffsets);
    }

    /** Drops the records of revoked partitions. */
    void drop(Collection<TopicPartition> partitions) {
        records.removeIf(record ->
                partitions.contains(new TopicPartition(record.originalTopic(), record.originalKafkaPartition())));
    }

    List<SinkRecord> records() {
        return records;
    }

    List<Change> changes() {
        return changes;
    }

    Map<TopicPartition, Long> nextOffsets() {
        return nextOffsets;
    }

    int epoch() {
        return epoch;
    }
}
