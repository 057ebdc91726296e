package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.replica.EpochEnd;
import io.millrace.broker.replica.ReplicaLog;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A log with two end offsets: written, and on stable storage. Each record is a unique number. */
final class SimulatedLog implements ReplicaLog {

    private long[] records = new long[64];
    private int[] epochs = new int[64];
    private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
    private int end;
    private int journaled;
    /** The end offset of the sync in progress. */
    private int writing;
    /** Counts truncations. A truncation invalidates the sync in progress. */
    private int truncations;
    /** The checkpointed high watermark. */
    private long highWatermark;
    /** The offset of a record that cannot be read; -1 if there is none. */
    private long corrupt = -1;
    /** True if that record is missing, which startup detects. False if it is altered, which only a read detects. */
    private boolean hole;
    /** Truncated records that are still in the journal, with their epochs. */
    private final TreeMap<Integer, long[]> truncatedRecords = new TreeMap<>();

    @Override
    public long startOffset() {
        return 0;
    }

    @Override
    public long endOffset() {
        return end;
    }

    @Override
    public long journaledEnd() {
        return journaled;
    }

    @Override
    public int latestEpoch() {
        return epochStarts.isEmpty() ? -1 : epochStarts.lastKey();
    }

    @Override
    public EpochEnd endOfEpoch(int epoch) {
        if (epoch < 0 || epoch > latestEpoch()) {
            return new EpochEnd(-1, -1);
        }
        Map.Entry<Integer, Long> floor = epochStarts.floorEntry(epoch);
        Map.Entry<Integer, Long> higher = epochStarts.higherEntry(epoch);
        return new EpochEnd(floor == null ? epoch : floor.getKey(), higher == null ? end : higher.getValue());
    }

    /** Increases whenever the log may have lost records. */
    int truncations() {
        return truncations;
    }

    long record(long offset) {
        return records[(int) offset];
    }

    int epoch(long offset) {
        return epochs[(int) offset];
    }

    long highWatermark() {
        return highWatermark;
    }

    void checkpoint(long known) {
        highWatermark = known;
    }

    /** Starts a leader epoch at the log end offset. */
    void lead(int epoch) {
        if (epoch > latestEpoch()) {
            epochStarts.values().removeIf(start -> start >= end);
            epochStarts.put(epoch, (long) end);
        }
    }

    void append(long record, int epoch) {
        lead(epoch);
        if (end == records.length) {
            records = Arrays.copyOf(records, 2 * end);
            epochs = Arrays.copyOf(epochs, 2 * end);
        }
        records[end] = record;
        epochs[end++] = epoch;
    }

    void truncate(long offset, boolean isJournaled) {
        if (!isJournaled) {
            for (int at = (int) offset; at < journaled; at++) {
                truncatedRecords.put(at, new long[] {records[at], epochs[at]});
            }
        }
        end = (int) offset;
        corrupt = corrupt < offset ? corrupt : -1;
        epochStarts.values().removeIf(start -> start >= offset);
        highWatermark = Math.min(highWatermark, end);
        journaled = Math.min(journaled, end);
        writing = journaled;
        truncations++;
    }

    /** @return the token for {@link #written}; -1 if there is nothing to write or the disk is busy */
    int startWriting() {
        if (writing > journaled || end == journaled) {
            return -1;
        }
        writing = end;
        return truncations;
    }

    void written(int token) {
        if (token == truncations) {
            journaled = writing;
            truncatedRecords.headMap(journaled).clear();
        }
    }

    /** Simulates a process crash. The operating system keeps what was written, and the next process syncs it. */
    void recover() {
        for (long[] restored = truncatedRecords.get(end); restored != null; restored = truncatedRecords.get(end)) {
            append(restored[0], Math.max((int) restored[1], latestEpoch()));
        }
        truncatedRecords.clear();
        journaled = end;
        writing = end;
        truncations++;
    }

    /** @return whether records were lost */
    boolean losePower(Random random) {
        int before = end;
        end = journaled + (end > journaled ? random.nextInt(end - journaled + 1) : 0);
        int kept = end;
        highWatermark = Math.min(highWatermark, end);
        epochStarts.values().removeIf(start -> start >= kept);
        recover();
        return kept < before;
    }

    void clear() {
        end = 0;
        corrupt = -1;
        epochStarts.clear();
        truncatedRecords.clear();
        highWatermark = 0;
        recover();
    }

    void corrupt(long offset, boolean missing) {
        if (offset < end) {
            corrupt = offset;
            hole = missing;
            truncations++;
        }
    }

    boolean isCorrupt() {
        return corrupt >= 0;
    }

    boolean hasHole() {
        return corrupt >= 0 && hole;
    }

    long corruptOffset() {
        return corrupt;
    }

    /** Replaces this log with what a crash would leave of the other one. */
    void restore(SimulatedLog other) {
        clear();
        for (int offset = 0; offset < other.end; offset++) {
            append(other.records[offset], other.epochs[offset]);
        }
        highWatermark = Math.min(other.highWatermark, end);
        recover();
    }

    ReplicaLogInfo describe(int leaderEpoch, boolean damaged) {
        List<ReplicaLogInfo.Epoch> known = epochStarts.descendingMap().entrySet().stream()
                .filter(start -> start.getValue() < end)
                .map(start -> new ReplicaLogInfo.Epoch(start.getKey(), start.getValue()))
                .toList();
        return new ReplicaLogInfo(leaderEpoch, end, highWatermark, known, damaged, false);
    }
}
