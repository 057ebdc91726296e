package io.millrace.sql.operator;

import io.millrace.sql.state.Bags;

/** Decodes stored rows, and remembers some. A join reads the same row for each of its matches. */
final class DecodedRows {

    private static final int SLOTS = 256;
    private static final int MAX_ROW_BYTES = 1024;

    private final byte[][] items = new byte[SLOTS][];
    private final Object[][] rows = new Object[SLOTS][];

    /** State on the heap returns the same array each time, so its identity is enough. */
    Object[] row(Bags.Copies copies) {
        if (copies.item().length > MAX_ROW_BYTES) {
            return copies.row();
        }
        int slot = System.identityHashCode(copies.item()) & (SLOTS - 1);
        if (items[slot] != copies.item()) {
            rows[slot] = copies.row();
            items[slot] = copies.item();
        }
        return rows[slot];
    }
}
