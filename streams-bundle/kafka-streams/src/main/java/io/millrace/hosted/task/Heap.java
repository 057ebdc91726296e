package io.millrace.hosted.task;

import io.millrace.hosted.store.HeapRoom;
import io.millrace.streams.flow.AnotherLifeException;

/**
 * One job's use of the shared heap budget. When the budget is exhausted, the job restarts with Kafka Streams' own stores
 * on disk. Thread-safe.
 */
final class Heap {

    private final HeapRoom room;
    private volatile boolean full;

    Heap(HeapRoom room) {
        this.room = room;
    }

    /**
     * Starts the job on disk if its previous state was large, to avoid restoring it into a heap that it will not fit.
     *
     * @param bytesOnDisk the size of the previous state on disk
     */
    void expect(long onDisk) {
        full |= onDisk > room.most() / 2;
    }

    boolean hasRoom() {
        return !full;
    }

    /** @throws AnotherLifeException if the budget is exhausted */
    void take(long bytes) {
        if (!room.take(bytes) && bytes > 0) {
            full = true;
            throw new AnotherLifeException("its state exceeds the " + (room.most() >> 20) + " MB of heap available to stream jobs and moves to disk");
        }
    }

    void give(long bytes) {
        room.take(-bytes);
    }
}
