package io.millrace.hosted.store;

import org.apache.kafka.streams.state.TimestampedBytesStore;

/** A value with its time per key and window. */
final class TimestampedHeapWindows extends HeapWindows implements TimestampedBytesStore {

    TimestampedHeapWindows(String name, long retention, long size, boolean cached) {
        super(name, retention, size, false, cached, Formats.TIMESTAMPED);
    }
}
