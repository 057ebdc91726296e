package io.millrace.hosted.store;

import org.apache.kafka.streams.processor.StateStore;

/** A store whose changes leave at a commit. */
public interface HeapStore extends StateStore {

    /** Writes to the changelog what has changed since the last call. After all caches have handed on what they hold back. */
    void writeChanges();

    /** To be called before its first change, if caches have no room: then each update is handed on at once. */
    void sendAtOnce();

    /** To be called before its first change, if its changes are in no changelog, or come from there. */
    void logNothing();

    long entries();

    /** What it takes of the heap, about. */
    long bytes();
}
