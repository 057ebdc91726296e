package io.millrace.sql.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * The items of one group on the heap, in the order of their unsigned bytes. They are in sorted arrays, because a tree with
 * a node for each item costs more memory, and more time in the garbage collector.
 */
final class SortedItems {

    private static final int LEAF_ITEMS = 64;

    /** Holds the items from its bound up to the bound of the next leaf. Only the first leaf can be empty. */
    private static final class Leaf {
        final byte[] bound;
        Leaf next;

        /** Each item is followed by its value. */
        byte[][] slots;

        /** The first bytes of each item. Comparing them first saves most cache misses of a search. */
        long[] heads;

        int size;

        Leaf(byte[] bound, byte[][] slots, long[] heads, int size) {
            this.bound = bound;
            this.slots = slots;
            this.heads = heads;
            this.size = size;
        }

        /** Returns the index of the item, or the complement of the index that it would get. */
        int search(byte[] item) {
            long head = size == 0 ? 0 : head(item);
            int low = 0;
            int high = size - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                int order = heads[middle] != head
                        ? Long.compareUnsigned(heads[middle], head)
                        : Arrays.compareUnsigned(slots[2 * middle], item);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return ~low;
        }

        void insert(int index, byte[] item, byte[] value) {
            if (2 * size == slots.length) {
                resize();
            }
            System.arraycopy(slots, 2 * index, slots, 2 * index + 2, 2 * (size - index));
            System.arraycopy(heads, index, heads, index + 1, size - index);
            heads[index] = head(item);
            slots[2 * index] = item;
            slots[2 * index + 1] = value;
            size++;
        }

        void remove(int index) {
            size--;
            System.arraycopy(slots, 2 * index + 2, slots, 2 * index, 2 * (size - index));
            System.arraycopy(heads, index + 1, heads, index, size - index);
            slots[2 * size] = null;
            slots[2 * size + 1] = null;
            if (size > 0 && 16 * size <= slots.length) {
                resize();
            }
        }

        private void resize() {
            slots = Arrays.copyOf(slots, 4 * size);
            heads = Arrays.copyOf(heads, 2 * size);
        }

        private static long head(byte[] item) {
            long head = 0;
            for (int i = 0; i < Long.BYTES; i++) {
                head = head << Byte.SIZE | (i < item.length ? item[i] & 0xff : 0);
            }
            return head;
        }

        /** Moves the upper half to a new leaf, and returns that. */
        Leaf split() {
            int kept = size / 2;
            byte[][] upper = Arrays.copyOfRange(slots, 2 * kept, 2 * size);
            Arrays.fill(slots, 2 * kept, 2 * size, null);
            Leaf added = new Leaf(upper[0], upper, Arrays.copyOfRange(heads, kept, size), size - kept);
            added.next = next;
            next = added;
            size = kept;
            return added;
        }
    }

    private final Leaf first = new Leaf(State.FIRST, new byte[2][], new long[1], 0);

    /** By their bounds. Null until the first split. */
    private TreeMap<byte[], Leaf> leaves;

    /** An item is often read and then written, and the next one is often near it. */
    private Leaf recent = first;

    private Leaf leafOf(byte[] item) {
        // Read once, because concurrent readers replace it.
        Leaf leaf = recent;
        if (leaves != null
                && (Arrays.compareUnsigned(item, leaf.bound) < 0
                        || (leaf.next != null && Arrays.compareUnsigned(item, leaf.next.bound) >= 0))) {
            leaf = leaves.floorEntry(item).getValue();
            recent = leaf;
        }
        return leaf;
    }

    boolean isEmpty() {
        return first.size == 0 && first.next == null;
    }

    /** Returns null if there is no value. */
    byte[] get(byte[] item) {
        Leaf leaf = leafOf(item);
        int index = leaf.search(item);
        return index < 0 ? null : leaf.slots[2 * index + 1];
    }

    /** Returns the previous value, or null. */
    byte[] put(byte[] item, byte[] value) {
        Leaf leaf = leafOf(item);
        int index = leaf.search(item);
        if (index >= 0) {
            byte[] previous = leaf.slots[2 * index + 1];
            leaf.slots[2 * index + 1] = value;
            return previous;
        }
        leaf.insert(~index, item, value);
        if (leaf.size == LEAF_ITEMS) {
            if (leaves == null) {
                leaves = new TreeMap<>(Arrays::compareUnsigned);
                leaves.put(first.bound, first);
            }
            Leaf added = leaf.split();
            leaves.put(added.bound, added);
        }
        return null;
    }

    /** Returns the previous value, or null. */
    byte[] remove(byte[] item) {
        Leaf leaf = leafOf(item);
        int index = leaf.search(item);
        if (index < 0) {
            return null;
        }
        byte[] previous = leaf.slots[2 * index + 1];
        leaf.remove(index);
        if (leaf.size == 0 && leaf != first) {
            leaves.remove(leaf.bound);
            recent = leaves.floorEntry(leaf.bound).getValue();
            recent.next = leaf.next;
        }
        return previous;
    }

    /** Returns the first items, starting at {@code from}. */
    List<State.Entry> page(byte[] from, int limit) {
        Leaf leaf = leafOf(from);
        int found = from.length == 0 ? 0 : leaf.search(from);
        int index = found < 0 ? ~found : found;
        List<State.Entry> page = new ArrayList<>(leaf.next == null ? Math.min(limit, leaf.size) : limit);
        for (; leaf != null && page.size() < limit; leaf = leaf.next, index = 0) {
            for (; index < leaf.size && page.size() < limit; index++) {
                page.add(new State.Entry(leaf.slots[2 * index], leaf.slots[2 * index + 1]));
            }
        }
        return page;
    }

    <E extends Exception> void forEach(Action<E> action) throws E {
        for (Leaf leaf = first; leaf != null; leaf = leaf.next) {
            for (int index = 0; index < leaf.size; index++) {
                action.accept(leaf.slots[2 * index], leaf.slots[2 * index + 1]);
            }
        }
    }

    interface Action<E extends Exception> {
        void accept(byte[] item, byte[] value) throws E;
    }
}
