package io.millrace.sql.database;

import io.millrace.sql.state.State;
import java.nio.ByteBuffer;

/**
 * Compares the rows of a sink's table with the records of its topic, while the sink goes on writing. Rows are known by
 * their key and a hash of their values; without a key, the values are the key and copies are counted. For one thread.
 */
public final class RowComparison {

    private static final byte[] ROWS = State.group(0, 0);

    /**
     * @param wrong the sink's rows that the table lacks or has with other values
     * @param foreign the rows that are not the sink's
     * @param reused whether one of those has a key that the sink has deleted, and would delete again in a refill
     * @param fingerprint the same for the same wrong rows
     */
    public record Difference(long wrong, long foreign, boolean reused, long fingerprint) {}

    private enum Mark {
        NONE,
        DELETED,
        UNSETTLED
    }

    /** The numbers are hashes, or without a key counts. Both are 0 for an absent row. */
    private record Tally(long found, long expected, Mark mark) {
        static final Tally EMPTY = new Tally(0, 0, Mark.NONE);

        static Tally decode(byte[] bytes) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new Tally(buffer.getLong(), buffer.getLong(), Mark.values()[buffer.get()]);
        }

        byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES + 1)
                    .putLong(found)
                    .putLong(expected)
                    .put((byte) mark.ordinal())
                    .array();
        }
    }

    private final State state;
    private final boolean keyed;
    /** Rows that repeat a key, in a table that has lost its primary key. */
    private long repeated;

    public RowComparison(State state, boolean keyed) {
        this.state = state;
        this.keyed = keyed;
    }

    /** Takes a row of the table. */
    public void found(byte[] key, long hash) {
        Tally tally = tally(key);
        repeated += keyed && tally.found != 0 ? 1 : 0;
        put(key, new Tally(keyed ? hash | 1 : tally.found + 1, tally.expected, tally.mark));
    }

    /** Takes a record that was written before the table was read. Records come in their order. */
    public void written(byte[] key, long hash) {
        Tally tally = tally(key);
        put(key, new Tally(tally.found, keyed ? hash | 1 : tally.expected + 1, Mark.NONE));
    }

    /** Likewise a tombstone. */
    public void deleted(byte[] key) {
        put(key, new Tally(tally(key).found, 0, Mark.DELETED));
    }

    /** Takes a record that the table may or may not have had yet. Its row is not compared. */
    public void unsettled(byte[] key) {
        put(key, new Tally(0, 0, Mark.UNSETTLED));
    }

    private Tally tally(byte[] key) {
        byte[] stored = state.get(ROWS, key);
        return stored == null ? Tally.EMPTY : Tally.decode(stored);
    }

    private void put(byte[] key, Tally tally) {
        state.put(ROWS, key, tally.encode());
    }

    public Difference difference() {
        long wrong = 0;
        long foreign = repeated;
        boolean reused = false;
        long fingerprint = 0;
        for (State.Entry entry : state.scan(ROWS)) {
            Tally tally = Tally.decode(entry.value());
            if (tally.found == tally.expected) {
                continue;
            }
            long rows = keyed ? 1 : Math.abs(tally.found - tally.expected);
            if (keyed ? tally.expected == 0 : tally.found > tally.expected) {
                foreign += rows;
                reused |= tally.mark == Mark.DELETED;
            } else {
                wrong += rows;
                fingerprint = 31 * fingerprint + (tally.expected ^ Long.rotateLeft(tally.found, 1));
            }
        }
        return new Difference(wrong, foreign, reused, fingerprint);
    }
}
