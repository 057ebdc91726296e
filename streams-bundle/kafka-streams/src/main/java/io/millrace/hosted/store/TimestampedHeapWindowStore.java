package io.millrace.hosted.store;

import org.apache.kafka.streams.state.TimestampedBytesStore;

/** A window store on the heap whose values have timestamps. */
final class TimestampedHeapWindowStore extends HeapWindowStore implements TimestampedBytesStore {

    TimestampedHeapWindowStore(String name, long retention, long windowSize, boolean retainDuplicates, boolean cached) {
        super(name, retention, windowSize, retainDuplicates, cached, ChangelogFormats.TIMESTAMPED);
    }
}
