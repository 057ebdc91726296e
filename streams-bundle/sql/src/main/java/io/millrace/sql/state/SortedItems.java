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

    /** A leaf has a bit for each item in a {@code long}. */
    private static final int LEAF_ITEMS = Long.SIZE;

    private static final int HEAD_BYTES = Long.BYTES - 1;

    /** Holds the items from its bound up to the bound of the next leaf. Only the first leaf can be empty. */
    static final class Leaf {

        final byte[] group;
        final byte[] bound;
        Leaf next;

        /**
         * Each item is followed by its value. Null while all items fit into their heads and have the same value, as in a
         * set of numbers: references from old arrays are what costs the garbage collector most.
         */
        byte[][] slots;

        byte[] onlyValue;

        /** The first bytes and the length of each item. Comparing them first saves most cache misses of a search. */
        long[] heads;

        int size;

        /** A bit for each item whose value the changelog lacks. */
        long dirty;

        /** A bit for each dirty item of which the changelog has no earlier value either, so it needs no tombstone. */
        long unlogged;

        Leaf(byte[] group, byte[] bound, long[] heads) {
            this.group = group;
            this.bound = bound;
            this.heads = heads;
        }

        /** Returns the index of the item, or the complement of the index that it would get. */
        int search(byte[] item) {
            long head = head(item);
            int low = 0;
            int high = size - 1;
            // Items that start with a time mostly arrive in order.
            if (size > 0 && Long.compareUnsigned(heads[high], head) < 0) {
                return ~size;
            }
            while (low <= high) {
                int middle = (low + high) >>> 1;
                int order = heads[middle] != head || item.length <= HEAD_BYTES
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

        byte[] item(int index) {
            if (slots != null) {
                return slots[2 * index];
            }
            byte[] item = new byte[(byte) heads[index]];
            for (int i = 0; i < item.length; i++) {
                item[i] = (byte) (heads[index] >>> (Byte.SIZE * (HEAD_BYTES - i)));
            }
            return item;
        }

        byte[] value(int index) {
            return slots == null ? onlyValue : slots[2 * index + 1];
        }

        void replace(int index, byte[] value) {
            if (slots == null && (size == 1 || Arrays.equals(value, onlyValue))) {
                onlyValue = value;
            } else {
                requireSlots();
                slots[2 * index + 1] = value;
            }
        }

        void insert(int index, byte[] item, byte[] value) {
            if (size == heads.length) {
                resize();
            }
            if (slots != null || item.length > HEAD_BYTES || (size > 0 && !Arrays.equals(value, onlyValue))) {
                requireSlots();
                System.arraycopy(slots, 2 * index, slots, 2 * index + 2, 2 * (size - index));
                slots[2 * index] = item;
                slots[2 * index + 1] = value;
            } else if (size == 0) {
                onlyValue = value;
            }
            System.arraycopy(heads, index, heads, index + 1, size - index);
            heads[index] = head(item);
            size++;
            // Adding the upper bits to themselves shifts them.
            dirty += dirty & (-1L << index);
            unlogged += unlogged & (-1L << index);
        }

        private void requireSlots() {
            if (slots == null) {
                byte[][] filled = new byte[2 * heads.length][];
                for (int i = 0; i < size; i++) {
                    filled[2 * i] = item(i);
                    filled[2 * i + 1] = onlyValue;
                }
                slots = filled;
                onlyValue = null;
            }
        }

        void remove(int index) {
            size--;
            System.arraycopy(heads, index + 1, heads, index, size - index);
            if (slots != null) {
                System.arraycopy(slots, 2 * index + 2, slots, 2 * index, 2 * (size - index));
                slots[2 * size] = null;
                slots[2 * size + 1] = null;
            }
            dirty = withoutBit(dirty, index);
            unlogged = withoutBit(unlogged, index);
            if (size == 0) {
                onlyValue = null;
            } else if (8 * size <= heads.length) {
                resize();
            }
        }

        private static long withoutBit(long bits, int index) {
            long upper = -1L << index;
            return (bits & ~upper) | ((bits >>> 1) & upper);
        }

        /** @param buffer null if the changelog has the change */
        void markDirty(int index, boolean inserted, ChangelogBuffer buffer) {
            if (buffer != null) {
                boolean wasClean = isClean();
                dirty |= 1L << index;
                unlogged |= inserted ? 1L << index : 0;
                if (wasClean) {
                    buffer.add(this);
                }
            }
        }

        boolean isClean() {
            return dirty == 0;
        }

        void writeDirtyItems(ChangelogBuffer buffer) {
            for (; dirty != 0; dirty &= dirty - 1) {
                int index = Long.numberOfTrailingZeros(dirty);
                buffer.write(group, item(index), value(index));
            }
            unlogged = 0;
        }

        private void resize() {
            heads = Arrays.copyOf(heads, 2 * size);
            slots = slots == null ? null : Arrays.copyOf(slots, 4 * size);
        }

        /** Heads have the order of their items. All longer items have the same length in theirs. */
        private static long head(byte[] item) {
            if (item.length > HEAD_BYTES) {
                return ((SortBytes.time(item) ^ Long.MIN_VALUE) & ~0xffL) | (HEAD_BYTES + 1);
            }
            long head = item.length;
            for (int i = 0; i < item.length; i++) {
                head |= (item[i] & 0xffL) << (Byte.SIZE * (HEAD_BYTES - i));
            }
            return head;
        }

        /** Moves the upper half to a new leaf, and returns that. */
        Leaf split() {
            int kept = size / 2;
            Leaf added = new Leaf(group, item(kept), Arrays.copyOfRange(heads, kept, size));
            added.size = size - kept;
            added.onlyValue = onlyValue;
            if (slots != null) {
                added.slots = Arrays.copyOfRange(slots, 2 * kept, 2 * size);
                Arrays.fill(slots, 2 * kept, 2 * size, null);
            }
            added.dirty = dirty >>> kept;
            added.unlogged = unlogged >>> kept;
            dirty &= ~(-1L << kept);
            unlogged &= dirty;
            added.next = next;
            next = added;
            size = kept;
            return added;
        }
    }

    private final Leaf first;

    /** By their bounds. Null until the first split. */
    private TreeMap<byte[], Leaf> leaves;

    /** An item is often read and then written, and the next one is often near it. */
    private Leaf recent;

    SortedItems(byte[] group) {
        first = new Leaf(group, State.FIRST, new long[1]);
        recent = first;
    }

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
        return index < 0 ? null : leaf.value(index);
    }

    /** Returns the previous value, or null. @param buffer null if the change needs no changelog record */
    byte[] put(byte[] item, byte[] value, ChangelogBuffer buffer) {
        Leaf leaf = leafOf(item);
        int index = leaf.search(item);
        if (index >= 0) {
            byte[] previous = leaf.value(index);
            leaf.replace(index, value);
            leaf.markDirty(index, false, buffer);
            return previous;
        }
        leaf.insert(~index, item, value);
        leaf.markDirty(~index, true, buffer);
        if (leaf.size == LEAF_ITEMS) {
            if (leaves == null) {
                leaves = new TreeMap<>(Arrays::compareUnsigned);
                leaves.put(first.bound, first);
            }
            Leaf added = leaf.split();
            leaves.put(added.bound, added);
            if (!added.isClean()) {
                buffer.add(added);
            }
        }
        return null;
    }

    /** As {@link #put}. */
    byte[] remove(byte[] item, ChangelogBuffer buffer) {
        Leaf leaf = leafOf(item);
        int index = leaf.search(item);
        if (index < 0) {
            return null;
        }
        byte[] previous = leaf.value(index);
        if (buffer != null && (leaf.unlogged & (1L << index)) == 0) {
            buffer.write(leaf.group, item, null);
        }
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
                page.add(new State.Entry(leaf.item(index), leaf.value(index)));
            }
        }
        return page;
    }

    <E extends Exception> void forEach(Action<E> action) throws E {
        for (Leaf leaf = first; leaf != null; leaf = leaf.next) {
            for (int index = 0; index < leaf.size; index++) {
                action.accept(leaf.item(index), leaf.value(index));
            }
        }
    }

    interface Action<E extends Exception> {
        void accept(byte[] item, byte[] value) throws E;
    }
}
