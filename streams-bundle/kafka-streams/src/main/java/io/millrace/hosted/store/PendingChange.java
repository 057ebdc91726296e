package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;

/** The uncommitted change of a store entry. */
final class PendingChange {

    final Bytes key;
    final StoreEntry entry;
    /** Whether the changelog has a value for the key. */
    boolean inChangelog;
    /** The record context of the last update. */
    ProcessorRecordContext recordContext;

    /** Whether the change has yet to be forwarded downstream. If so, it is linked into a list in update order. */
    boolean awaitingForward;
    /** The value that was last forwarded. */
    byte[] oldValue;

    PendingChange previous;
    PendingChange next;

    PendingChange(Bytes key, StoreEntry entry) {
        this.key = key;
        this.entry = entry;
        this.inChangelog = entry.value != null;
    }
}
