package io.millrace.broker.replica.simulation;

import java.util.Arrays;

/** Everything that clients have observed of one partition, on any node. */
final class ClientHistory {

    private static final long NO_RECORD = 0;

    private final int partition;
    private long[] acknowledged = new long[64];
    /** The offsets of the acknowledged records, in the order of acknowledgement. */
    private long[] acknowledgedOffsets = new long[64];

    private int count;
    /** The records that consumers could read. */
    private long[] visible = new long[64];

    private int visibleEnd;
    private long latest;
    private long committed;
    private boolean hasLostUnsynced;

    ClientHistory(int partition) {
        this.partition = partition;
    }

    void acknowledged(long offset, long record) {
        acknowledged = ensureCapacity(acknowledged, offset);
        if (acknowledged[(int) offset] != NO_RECORD && acknowledged[(int) offset] != record) {
            throw new Violation("partition " + partition + ": both " + acknowledged[(int) offset] + " and " + record
                    + " are acknowledged at offset " + offset);
        }
        acknowledged[(int) offset] = record;
        acknowledgedOffsets = ensureCapacity(acknowledgedOffsets, count);
        acknowledgedOffsets[count++] = offset;
    }

    int acknowledgedCount() {
        return count;
    }

    long acknowledgedOffset(int number) {
        return acknowledgedOffsets[number];
    }

    /** Returns the record that was acknowledged at that offset. */
    long acknowledged(long offset) {
        return acknowledged[(int) offset];
    }

    /** Notes that a power loss destroyed records that were not on stable storage. Consumers may have seen them. */
    void unsyncedLost() {
        hasLostUnsynced = true;
    }

    /** Notes that a leader has committed up to that offset. */
    void committed(long offset) {
        committed = Math.max(committed, offset);
    }

    /**
     * Checks that all replicas expose the same record at an offset.
     *
     * @param isNewest whether the replica knows the latest leader; if not, it may still expose records from before a
     *     power loss
     */
    void visible(long offset, long record, boolean isNewest, String where) {
        visible = ensureCapacity(visible, offset);
        if (offset < visibleEnd && visible[(int) offset] != record) {
            if (hasLostUnsynced && !isNewest) {
                return;
            }
            if (!hasLostUnsynced || offset < committed) {
                throw new Violation(where + ", partition " + partition + ": offset " + offset + " has " + record
                        + ", but consumers have read " + visible[(int) offset]);
            }
            visibleEnd = (int) offset;
        }
        visible[(int) offset] = record;
        visibleEnd = Math.max(visibleEnd, (int) offset + 1);
    }

    /** Returns the lowest latest offset that the next consumer may be given. */
    long latest() {
        return hasLostUnsynced ? Math.min(latest, committed) : latest;
    }

    void latest(long offset, long atLeast, String where) {
        if (offset < (hasLostUnsynced ? Math.min(atLeast, committed) : atLeast)) {
            throw new Violation(where + ", partition " + partition + ": returns latest offset " + offset
                    + ", but an earlier consumer got " + atLeast);
        }
        latest = Math.max(latest, offset);
    }

    private static long[] ensureCapacity(long[] records, long offset) {
        return offset < records.length ? records : Arrays.copyOf(records, (int) (2 * offset));
    }
}
