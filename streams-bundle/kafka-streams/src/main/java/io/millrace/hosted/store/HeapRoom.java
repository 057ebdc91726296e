package io.millrace.hosted.store;

import java.util.concurrent.atomic.AtomicLong;

/** The heap budget that the state of all jobs shares. Thread-safe. */
public final class HeapRoom {

    /** The bytes per entry in addition to its key and value: wrapper objects, object headers and the hash table slot. */
    static final int ENTRY = 120;

    private final long most;
    private final AtomicLong taken = new AtomicLong();

    /** @param maxBytes the size of the budget */
    public HeapRoom(long most) {
        this.most = most;
    }

    /** Reserves bytes, or releases them if negative. Returns whether the total is still within the budget. */
    public boolean take(long bytes) {
        return taken.addAndGet(bytes) <= most;
    }

    public long most() {
        return most;
    }
}
