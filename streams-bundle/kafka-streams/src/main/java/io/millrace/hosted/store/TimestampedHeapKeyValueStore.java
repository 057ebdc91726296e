package io.millrace.hosted.store;

import org.apache.kafka.streams.state.TimestampedBytesStore;

/** A key-value store on the heap whose values have timestamps. */
final class TimestampedHeapKeyValueStore extends HeapKeyValueStore implements TimestampedBytesStore {

    TimestampedHeapKeyValueStore(String name, boolean cached, boolean persistent) {
        super(name, cached, persistent, ChangelogFormats.TIMESTAMPED);
    }
}
