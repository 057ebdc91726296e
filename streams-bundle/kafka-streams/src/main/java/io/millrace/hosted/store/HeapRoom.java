package io.millrace.hosted.store;

import java.util.concurrent.atomic.AtomicLong;

/** What the state of all jobs together may take of the heap. Thread-safe. */
public final class HeapRoom {

    /** Of an entry beside its key and value: objects that hold them, their headers, and the hash table's part. */
    static final int ENTRY = 120;

    private final long most;
    private final AtomicLong taken = new AtomicLong();

    /** @param most in bytes */
    public HeapRoom(long most) {
        this.most = most;
    }

    /** @param bytes more than before; fewer if negative; @return whether all fits */
    public boolean take(long bytes) {
        return taken.addAndGet(bytes) <= most;
    }

    public long most() {
        return most;
    }
}
