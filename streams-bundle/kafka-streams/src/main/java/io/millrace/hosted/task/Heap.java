package io.millrace.hosted.task;

import io.millrace.hosted.store.HeapRoom;
import io.millrace.streams.flow.AnotherLifeException;

/** A job's part of the heap that is there for state. When it does not suffice, the job goes on with Kafka Streams' own stores, on disk. Thread-safe. */
final class Heap {

    private final HeapRoom room;
    private volatile boolean full;

    Heap(HeapRoom room) {
        this.room = room;
    }

    /** @param onDisk bytes that the state had there; what was too large for the heap once is not read into it first, to find out again */
    void expect(long onDisk) {
        full |= onDisk > room.most() / 2;
    }

    boolean hasRoom() {
        return !full;
    }

    /** @throws AnotherLifeException if there is no more */
    void take(long bytes) {
        if (!room.take(bytes) && bytes > 0) {
            full = true;
            throw new AnotherLifeException("its state does not fit into the " + (room.most() >> 20) + " MB of memory that stream jobs have for it, and goes to disk");
        }
    }

    void give(long bytes) {
        room.take(-bytes);
    }
}
