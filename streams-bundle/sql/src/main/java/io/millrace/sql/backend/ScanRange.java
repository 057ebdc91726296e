package io.millrace.sql.backend;

import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.TopicFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;

/** The partitions, offsets and record timestamps that the bounds of a scan leave. All ranges include their ends. */
record ScanRange(Map<RecordField, long[]> ranges) {

    private static final long[] ALL = {Long.MIN_VALUE, Long.MAX_VALUE};

    /** Bounds apply only where no record replaces another, and none to a table or view, whose columns are its own. */
    static ScanRange of(TopicFormat format, List<ScanBound> bounds) {
        Map<RecordField, long[]> ranges = new HashMap<>();
        for (ScanBound bound : format.isAppendOnly() && !format.own() ? bounds : List.<ScanBound>of()) {
            RecordField field = RecordField.named(bound.column());
            if (field != null && bound.value() instanceof Long value) {
                long[] range = ranges.computeIfAbsent(field, _ -> ALL.clone());
                range[0] = bound.comparison().startsWith("<") ? range[0] : Math.max(range[0], value);
                range[1] = bound.comparison().startsWith(">") ? range[1] : Math.min(range[1], value);
            }
        }
        return new ScanRange(ranges);
    }

    long min(RecordField field) {
        return ranges.getOrDefault(field, ALL)[0];
    }

    long max(RecordField field) {
        return ranges.getOrDefault(field, ALL)[1];
    }

    boolean excludes(Record record) {
        return ranges.containsKey(RecordField.TIMESTAMP)
                && (record.timestamp() < Math.floorDiv(min(RecordField.TIMESTAMP), 1000)
                        || record.timestamp() > Math.floorDiv(max(RecordField.TIMESTAMP), 1000));
    }
}
