package io.millrace.hosted.store;

/** An entry of a heap store. */
class Cell {

    /** Null if the entry was deleted since the last commit. */
    byte[] value;
    /** Returns the estimated heap usage of an entry in bytes. */
    static long bytes(int key, byte[] value) {
        return value == null ? 0 : HeapRoom.ENTRY + key + value.length;
    }

    /** Null if the entry has not changed since the last commit. */
    Change change;
}
