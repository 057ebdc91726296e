package io.millrace.hosted.store;

import org.apache.kafka.streams.state.TimestampedBytesStore;

/** A key-value store on the heap whose values have timestamps. */
final class TimestampedHeapTable extends HeapTable implements TimestampedBytesStore {

    TimestampedHeapTable(String name, boolean cached) {
        super(name, cached, Formats.TIMESTAMPED);
    }
}
