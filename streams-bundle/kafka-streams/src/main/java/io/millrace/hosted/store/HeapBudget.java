package io.millrace.hosted.store;

import java.util.concurrent.atomic.AtomicLong;

/** The heap budget that the state of all jobs shares. Thread-safe. */
public final class HeapBudget {

    /**
     * The bytes per entry in addition to its key and value: wrapper objects, object headers and the hash table slot.
     */
    static final int ENTRY_OVERHEAD = 120;

    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param maxBytes the size of the budget */
    public HeapBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reserves bytes, or releases them if negative. Returns whether the total is still within the budget. */
    public boolean reserve(long bytes) {
        return usedBytes.addAndGet(bytes) <= maxBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }
}
