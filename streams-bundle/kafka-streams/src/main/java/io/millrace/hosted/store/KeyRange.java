package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.internals.InMemoryKeyValueStore;

/** Validates the bounds of a range query. */
final class KeyRange {

    private KeyRange() {}

    /**
     * Returns whether the lower bound is above the upper bound, and if so logs the same warning as Kafka's stores. A
     * null bound is unbounded.
     */
    static boolean warnIfReversed(String store, Bytes from, Bytes to) {
        if (from == null || to == null || from.compareTo(to) <= 0) {
            return false;
        }
        new InMemoryKeyValueStore(store).range(from, to).close();
        return true;
    }
}
