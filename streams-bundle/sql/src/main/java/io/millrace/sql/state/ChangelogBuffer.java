package io.millrace.sql.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Holds back the changelog records of items on the heap until the commit. An item then costs one record however often it
 * has changed, and none if it has come and gone, as most rows of windows do in a backlog. The leaves mark their dirty
 * items themselves, which saves a second lookup for each change.
 */
final class ChangelogBuffer {

    /** Bounds the time of a flush, and the memory of leaves that have left the state. */
    static final int MAX_LEAVES = 1 << 16;

    private final BiConsumer<byte[], byte[]> changelog;
    private List<SortedItems.Leaf> leaves = new ArrayList<>();

    ChangelogBuffer(BiConsumer<byte[], byte[]> changelog) {
        this.changelog = changelog;
    }

    /** Writes a record now. @param value null for a tombstone */
    void write(byte[] group, byte[] item, byte[] value) {
        changelog.accept(Store.key(group, item), value);
    }

    /** Takes a leaf that has become dirty. */
    void add(SortedItems.Leaf leaf) {
        leaves.add(leaf);
        if (leaves.size() >= MAX_LEAVES) {
            leaves.removeIf(SortedItems.Leaf::isClean);
            if (leaves.size() > MAX_LEAVES / 2) {
                flush();
            }
        }
    }

    void flush() {
        for (SortedItems.Leaf leaf : leaves) {
            leaf.writeDirtyItems(this);
        }
        leaves = new ArrayList<>();
    }
}
