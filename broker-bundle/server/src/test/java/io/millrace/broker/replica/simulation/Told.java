package io.millrace.broker.replica.simulation;

import java.util.Arrays;

/** What clients were told of one partition, by any node. */
final class Told {

    private static final long NOTHING = 0;

    private final int partition;
    private long[] acknowledged = new long[64];
    /** Their offsets, in the order in which producers were told. */
    private long[] told = new long[64];
    private int count;
    /** What consumers could read. */
    private long[] visible = new long[64];
    private int visibleEnd;
    private long latest;
    private long committed;
    private boolean hasLostUnwritten;

    Told(int partition) {
        this.partition = partition;
    }

    void acknowledged(long offset, long record) {
        acknowledged = longEnough(acknowledged, offset);
        if (acknowledged[(int) offset] != NOTHING && acknowledged[(int) offset] != record) {
            throw new Violation("partition " + partition + ": both " + acknowledged[(int) offset] + " and " + record + " are acknowledged at offset " + offset);
        }
        acknowledged[(int) offset] = record;
        told = longEnough(told, count);
        told[count++] = offset;
    }

    int acknowledgedCount() {
        return count;
    }

    long acknowledgedOffset(int number) {
        return told[number];
    }

    /** The record of which a producer was told that it is at that offset. */
    long acknowledged(long offset) {
        return acknowledged[(int) offset];
    }

    /** Power was lost, and with it records that nobody had brought to stable storage. Consumers may have seen them. */
    void unwrittenLost() {
        hasLostUnwritten = true;
    }

    /** A leader has committed up to there. */
    void committed(long offset) {
        committed = Math.max(committed, offset);
    }

    /**
     * Any replica that knows that a record can be read has the same one.
     *
     * @param isNewest whether the replica knows the latest leader: one that does not still shows what could be read before power was lost
     */
    void visible(long offset, long record, boolean isNewest, String where) {
        visible = longEnough(visible, offset);
        if (offset < visibleEnd && visible[(int) offset] != record) {
            if (hasLostUnwritten && !isNewest) {
                return;
            }
            if (!hasLostUnwritten || offset < committed) {
                throw new Violation(where + ", partition " + partition + ": offset " + offset + " has " + record + ", but consumers have read "
                        + visible[(int) offset]);
            }
            visibleEnd = (int) offset;
        }
        visible[(int) offset] = record;
        visibleEnd = Math.max(visibleEnd, (int) offset + 1);
    }

    /** What the next consumer must be told at least. */
    long latest() {
        return hasLostUnwritten ? Math.min(latest, committed) : latest;
    }

    void latest(long offset, long atLeast, String where) {
        if (offset < (hasLostUnwritten ? Math.min(atLeast, committed) : atLeast)) {
            throw new Violation(where + ", partition " + partition + ": tells a consumer of the end " + offset + ", another was told of " + atLeast);
        }
        latest = Math.max(latest, offset);
    }

    private static long[] longEnough(long[] records, long offset) {
        return offset < records.length ? records : Arrays.copyOf(records, (int) (2 * offset));
    }
}
