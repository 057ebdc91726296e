package io.millrace.sql.state;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A sorted map for short-lived entries. They reach the state, and so the changelog, only if they outlive a commit or
 * exceed a few megabytes. For one thread.
 */
public final class SpillBuffer {

    private static final long MAX_HEAP_BYTES = 4 << 20;
    private static final int ENTRY_OVERHEAD = 80;

    private final State state;
    private final byte[] group;
    /** Overrides the state. */
    private final NavigableMap<byte[], byte[]> heap = new TreeMap<>(Arrays::compareUnsigned);

    private long heapBytes;
    /** The state's first entry, or null. Scans start there, because RocksDB would step over all deleted ones. */
    private State.Entry firstSpilled;

    private Iterator<State.Entry> spilled;

    /** @param state must be restored */
    public SpillBuffer(State state, byte[] group) {
        this.state = state;
        this.group = group;
        seek(State.FIRST);
    }

    private void seek(byte[] from) {
        spilled = state.scan(group, from).iterator();
        firstSpilled = spilled.hasNext() ? spilled.next() : null;
    }

    public byte[] get(byte[] key) {
        byte[] value = heap.get(key);
        return value != null || firstSpilled == null ? value : state.get(group, key);
    }

    public void put(byte[] key, byte[] value) {
        heapBytes += size(key, value) - size(key, heap.put(key, value));
        if (heapBytes > MAX_HEAP_BYTES) {
            spill();
        }
    }

    private static long size(byte[] key, byte[] value) {
        return value == null ? 0 : (long) ENTRY_OVERHEAD + key.length + value.length;
    }

    /** @return null if the buffer is empty */
    public State.Entry first() {
        Map.Entry<byte[], byte[]> first = heap.firstEntry();
        return first == null
                        || (firstSpilled != null && Arrays.compareUnsigned(firstSpilled.item(), first.getKey()) < 0)
                ? firstSpilled
                : new State.Entry(first.getKey(), first.getValue());
    }

    /** Removes the first entry. @return null if the buffer is empty */
    public State.Entry poll() {
        State.Entry first = first();
        if (first != null) {
            heapBytes -= size(first.item(), heap.remove(first.item()));
            if (firstSpilled != null && Arrays.equals(firstSpilled.item(), first.item())) {
                state.put(group, first.item(), null);
                firstSpilled = spilled.hasNext() ? spilled.next() : null;
            }
        }
        return first;
    }

    /** Must precede each commit. */
    public void spill() {
        if (!heap.isEmpty()) {
            byte[] first = first().item();
            heap.forEach((key, value) -> state.put(group, key, value));
            heap.clear();
            heapBytes = 0;
            seek(first);
        }
    }
}
