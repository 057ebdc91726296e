package io.millrace.hosted.store;

/** An entry of a heap store. */
class StoreEntry {

    /** Null if the entry was deleted since the last commit. */
    byte[] value;
    /** Returns the estimated heap usage of an entry in bytes. */
    static long heapBytes(int keyLength, byte[] value) {
        return value == null ? 0 : HeapBudget.ENTRY_OVERHEAD + keyLength + value.length;
    }

    /** Null if the entry has not changed since the last commit. */
    PendingChange change;
}
