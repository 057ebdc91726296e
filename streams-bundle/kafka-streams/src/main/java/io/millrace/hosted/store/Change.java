package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;

/** The uncommitted change of a store entry. */
final class Change {

    final Bytes key;
    final Cell cell;
    /** Whether the changelog has a value for the key. */
    final boolean stored;
    /** The record context of the last update. */
    ProcessorRecordContext record;

    /** Whether the change has yet to be forwarded downstream. If so, it is linked into a list in update order. */
    boolean unsent;
    /** The value that was last forwarded. */
    byte[] before;
    Change previous;
    Change next;

    Change(Bytes key, Cell cell) {
        this.key = key;
        this.cell = cell;
        this.stored = cell.value != null;
    }
}
