package io.millrace.cdc.owned;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that a table's topic has lost records, because a new record gets the offset of an earlier one. Thread-safe. */
final class ReusedOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(ReusedOffsets.class);

    /** By topic, the end offset of its first partition, which is the only one that SQL reads. */
    private final Map<String, Long> ends;

    ReusedOffsets(Map<String, Long> ends) {
        this.ends = new HashMap<>(ends);
    }

    /** Call for each written record, in order. Returns true only for the first one after a loss. */
    synchronized boolean isReused(RecordMetadata record) {
        if (record.partition() != 0 || !record.hasOffset()) {
            return false;
        }
        Long end = ends.replace(record.topic(), record.offset() + 1);
        if (end == null || record.offset() >= end) {
            return false;
        }
        LOG.warn(
                "topic {} has lost the records at offsets {} to {}; taking a new snapshot of its table",
                record.topic(),
                record.offset(),
                end - 1);
        return true;
    }
}
