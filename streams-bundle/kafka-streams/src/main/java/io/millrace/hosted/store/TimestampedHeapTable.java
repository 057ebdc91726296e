package io.millrace.hosted.store;

import org.apache.kafka.streams.state.TimestampedBytesStore;

/** A value with its time per key. */
final class TimestampedHeapTable extends HeapTable implements TimestampedBytesStore {

    TimestampedHeapTable(String name, boolean cached) {
        super(name, cached, Formats.TIMESTAMPED);
    }
}
