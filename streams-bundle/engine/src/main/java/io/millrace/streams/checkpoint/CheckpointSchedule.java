package io.millrace.streams.checkpoint;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decides when a worker writes local checkpoints. It bounds the changelog that a restart must replay, and copies no more
 * state than has changed, so that the cost per record does not grow with the state.
 */
public final class CheckpointSchedule {

    /** What a changelog record counts for in addition to its key and value. It equals the overhead of a heap entry. */
    public static final int RECORD_OVERHEAD_BYTES = 120;

    /** The backlog that replays in about a second into a store on disk. */
    public static final long REPLAY_BYTES = 32L << 20;

    /** A shorter changelog replays faster than a checkpoint is written. */
    static final long MIN_BYTES = 256 << 10;

    /** Keeps the checkpoint of a slowly changing store ahead of compaction. */
    static final long MAX_AGE_NANOS = Duration.ofSeconds(30).toNanos();

    /** Extends the age for large stores, so that copying takes about one percent of the time. */
    static final long AGE_NANOS_PER_COPIED_BYTE = 100;

    /** The most that a stopping worker copies. A node has only a few seconds to shut down. */
    static final long MAX_COPY_BYTES_AT_STOP = 256L << 20;

    private CheckpointSchedule() {}

    /**
     * The changes of one store since its last checkpoint.
     *
     * @param bytes     the size of the changelog records, including {@link #RECORD_OVERHEAD_BYTES} for each
     * @param copyBytes the size of the state that a checkpoint must copy
     * @param ageNanos  the time since the last checkpoint or restoration
     */
    public record Backlog(long bytes, long copyBytes, boolean hasCheckpoint, long ageNanos) {

        /** Returns whether a checkpoint is useful at all. */
        public boolean isWorthSaving() {
            return bytes >= (hasCheckpoint ? 1 : MIN_BYTES);
        }

        private boolean isOverdue() {
            return isWorthSaving() && ageNanos >= MAX_AGE_NANOS + copyBytes * AGE_NANOS_PER_COPIED_BYTE;
        }

        private long excess() {
            return Math.max(0, bytes - copyBytes);
        }
    }

    /** Returns the indexes of the stores to checkpoint before their tasks stop. */
    public static List<Integer> dueAtStop(List<Backlog> stores) {
        List<Integer> due = new ArrayList<>();
        long remaining = MAX_COPY_BYTES_AT_STOP;
        for (int i = 0; i < stores.size(); i++) {
            if (stores.get(i).isWorthSaving() && stores.get(i).copyBytes() <= remaining) {
                remaining -= stores.get(i).copyBytes();
                due.add(i);
            }
        }
        return due;
    }

    /** Returns the index of the store to checkpoint now, or empty if none is due. One at a time keeps pauses short. */
    public static OptionalInt due(List<Backlog> stores) {
        long excess = 0;
        int largest = 0;
        for (int i = 0; i < stores.size(); i++) {
            Backlog store = stores.get(i);
            if (store.isOverdue()) {
                return OptionalInt.of(i);
            }
            excess += store.excess();
            largest = store.excess() > stores.get(largest).excess() ? i : largest;
        }
        return excess >= REPLAY_BYTES ? OptionalInt.of(largest) : OptionalInt.empty();
    }
}
