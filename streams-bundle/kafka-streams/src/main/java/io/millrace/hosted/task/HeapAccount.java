package io.millrace.hosted.task;

import io.millrace.hosted.store.HeapBudget;
import io.millrace.streams.flow.AnotherLifeException;

/**
 * One job's use of the shared heap budget. When the budget is exhausted, the job restarts with Kafka Streams' own
 * stores
 * on disk. Thread-safe.
 */
final class HeapAccount {

    /** A store below this fraction of the budget returns to the heap, because its changelog replays quickly. */
    private static final int SMALL_STORE_DIVISOR = 64;

    private final HeapBudget budget;
    private volatile boolean full;

    HeapAccount(HeapBudget budget) {
        this.budget = budget;
    }

    /**
     * Starts the job on disk if its previous state was large, to avoid restoring it into a heap that it will not fit.
     *
     * @param bytesOnDisk the size of the previous state on disk
     */
    void considerPreviousSize(long bytesOnDisk) {
        full |= bytesOnDisk > budget.maxBytes() / 2;
    }

    boolean hasRoom() {
        return !full;
    }

    /** Returns whether a store whose checkpoint is on disk and has this size should stay there. */
    boolean staysOnDisk(long checkpointBytes) {
        return checkpointBytes > budget.maxBytes() / SMALL_STORE_DIVISOR;
    }

    /** Reserves bytes for stores that cannot move to disk, even beyond the budget. */
    void reserveUnconditionally(long bytes) {
        budget.reserve(bytes);
    }

    /** @throws AnotherLifeException if the budget is exhausted */
    void reserve(long bytes) {
        if (!budget.reserve(bytes) && bytes > 0) {
            full = true;
            throw new AnotherLifeException("its state exceeds the " + (budget.maxBytes() >> 20)
                    + " MB of heap available to stream jobs and moves to disk");
        }
    }

    void release(long bytes) {
        budget.reserve(-bytes);
    }
}
