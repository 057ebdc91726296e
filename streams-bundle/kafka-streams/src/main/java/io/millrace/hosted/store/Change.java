package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;

/** What happened to a cell since the last commit. */
final class Change {

    final Bytes key;
    final Cell cell;
    /** Whether the changelog has a value. */
    final boolean stored;
    /** Of the last update. */
    ProcessorRecordContext record;

    /** Whether it still has to be handed on; then it stands in the order of the last updates. */
    boolean unsent;
    /** What was handed on last. */
    byte[] before;
    Change previous;
    Change next;

    Change(Bytes key, Cell cell) {
        this.key = key;
        this.cell = cell;
        this.stored = cell.value != null;
    }
}
