package io.millrace.hosted.store;

/** A value's place in a store. */
class Cell {

    /** Null if it was deleted since the last commit. */
    byte[] value;
    /** What it takes of the heap, about. */
    static long bytes(int key, byte[] value) {
        return value == null ? 0 : HeapRoom.ENTRY + key + value.length;
    }

    /** Null if nothing happened to it since the last commit. */
    Change change;
}
