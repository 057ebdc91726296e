package io.millrace.streams.job;

import io.millrace.streams.checkpoint.CheckpointSchedule;
import io.millrace.streams.flow.InputPartition;

/** How far a store has advanced in its changelog partition since it was restored. */
interface ChangelogProgress {

    /** Returns the size of the records since then, as {@link CheckpointSchedule.Backlog} counts it. */
    long bytes();

    /** Returns the offset after the last record that the store reflects. It is valid only directly after a commit. */
    long offset() throws InterruptedException;

    /** The progress of a store that is only restored. */
    record Fixed(long offset) implements ChangelogProgress {

        @Override
        public long bytes() {
            return 0;
        }
    }

    /** The progress of a table whose source topic serves as its changelog. */
    record OfSource(InputPartition input, long restoredOffset) implements ChangelogProgress {

        /** Input records are not measured, so each counts as this size. */
        private static final int RECORD_BYTES = 2 * CheckpointSchedule.RECORD_OVERHEAD_BYTES;

        @Override
        public long bytes() {
            return Math.max(0, input.position() - restoredOffset) * RECORD_BYTES;
        }

        @Override
        public long offset() {
            return input.position();
        }
    }
}
