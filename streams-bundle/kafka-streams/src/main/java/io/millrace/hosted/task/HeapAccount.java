package io.millrace.hosted.task;

import io.millrace.hosted.store.HeapBudget;
import io.millrace.streams.flow.AnotherLifeException;

/**
 * One job's use of the shared heap budget. When the budget is exhausted, the job restarts with Kafka Streams' own
 * stores
 * on disk. Thread-safe.
 */
final class HeapAccount {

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
