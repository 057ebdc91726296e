package io.millrace.hosted.store;

import org.apache.kafka.streams.state.TimestampedBytesStore;

/** A window store on the heap whose values have timestamps. */
final class TimestampedHeapWindows extends HeapWindows implements TimestampedBytesStore {

    TimestampedHeapWindows(String name, long retention, long size, boolean cached) {
        super(name, retention, size, false, cached, Formats.TIMESTAMPED);
    }
}
