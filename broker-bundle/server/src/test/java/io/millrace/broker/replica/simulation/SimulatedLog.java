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
    private final TreeMap<Integer, Long> starts = new TreeMap<>();
    private int end;
    private int journaled;
    /** The end offset of the sync in progress. */
    private int writing;
    /** Counts truncations. A truncation invalidates the sync in progress. */
    private int cuts;
    /** The checkpointed high watermark. */
    private long highWatermark;
    /** The offset of a record that cannot be read; -1 if there is none. */
    private long corrupt = -1;
    /** True if that record is missing, which startup detects. False if it is altered, which only a read detects. */
    private boolean hole;
    /** Truncated records that are still in the journal, with their epochs. */
    private final TreeMap<Integer, long[]> cut = new TreeMap<>();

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
        return starts.isEmpty() ? -1 : starts.lastKey();
    }

    @Override
    public EpochEnd endOfEpoch(int epoch) {
        if (epoch < 0 || epoch > latestEpoch()) {
            return new EpochEnd(-1, -1);
        }
        Map.Entry<Integer, Long> floor = starts.floorEntry(epoch);
        Map.Entry<Integer, Long> higher = starts.higherEntry(epoch);
        return new EpochEnd(floor == null ? epoch : floor.getKey(), higher == null ? end : higher.getValue());
    }

    /** Increases whenever the log may have lost records. */
    int cuts() {
        return cuts;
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
            starts.values().removeIf(start -> start >= end);
            starts.put(epoch, (long) end);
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

    void cut(long offset, boolean marked) {
        if (!marked) {
            for (int at = (int) offset; at < journaled; at++) {
                cut.put(at, new long[] {records[at], epochs[at]});
            }
        }
        end = (int) offset;
        corrupt = corrupt < offset ? corrupt : -1;
        starts.values().removeIf(start -> start >= offset);
        highWatermark = Math.min(highWatermark, end);
        journaled = Math.min(journaled, end);
        writing = journaled;
        cuts++;
    }

    /** @return the token for {@link #written}; -1 if there is nothing to write or the disk is busy */
    int startWriting() {
        if (writing > journaled || end == journaled) {
            return -1;
        }
        writing = end;
        return cuts;
    }

    void written(int started) {
        if (started == cuts) {
            journaled = writing;
            cut.headMap(journaled).clear();
        }
    }

    /** Simulates a process crash. The operating system keeps what was written, and the next process syncs it. */
    void recover() {
        for (long[] back = cut.get(end); back != null; back = cut.get(end)) {
            append(back[0], Math.max((int) back[1], latestEpoch()));
        }
        cut.clear();
        journaled = end;
        writing = end;
        cuts++;
    }

    /** @return whether records were lost */
    boolean losePower(Random random) {
        int before = end;
        end = journaled + (end > journaled ? random.nextInt(end - journaled + 1) : 0);
        int kept = end;
        highWatermark = Math.min(highWatermark, end);
        starts.values().removeIf(start -> start >= kept);
        recover();
        return kept < before;
    }

    void clear() {
        end = 0;
        corrupt = -1;
        starts.clear();
        cut.clear();
        highWatermark = 0;
        recover();
    }

    void corrupt(long offset, boolean missing) {
        if (offset < end) {
            corrupt = offset;
            hole = missing;
            cuts++;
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
        List<ReplicaLogInfo.Epoch> known = starts.descendingMap().entrySet().stream().filter(start -> start.getValue() < end)
                .map(start -> new ReplicaLogInfo.Epoch(start.getKey(), start.getValue())).toList();
        return new ReplicaLogInfo(leaderEpoch, end, highWatermark, known, damaged, false);
    }
}
