package io.millrace.hosted.store;

import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.query.Position;

/** Tracks the highest offset of each input topic that has updated a store, without a map update for each record. */
final class StorePosition {

    private final Position position = Position.emptyPosition();
    /** The record with the highest offset since the topic last changed. Null until the first update. */
    private ProcessorRecordContext latest;

    /** @param record the cause of an update; null or without a topic outside of record processing */
    void advance(ProcessorRecordContext record) {
        if (record == null || record.topic() == null) {
            return;
        }
        if (latest != null && !latest.topic().equals(record.topic())) {
            addLatest();
        } else if (latest != null && latest.offset() >= record.offset()) {
            return;
        }
        latest = record;
    }

    Position get() {
        if (latest != null) {
            addLatest();
        }
        return position.copy();
    }

    private void addLatest() {
        position.withComponent(latest.topic(), latest.partition(), latest.offset());
    }
}
