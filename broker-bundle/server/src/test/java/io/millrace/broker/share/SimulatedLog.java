package io.millrace.broker.share;

import io.millrace.broker.share.queue.Batches;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** A partition with delayed, aborted and compacted batches, and with retention. */
final class SimulatedLog implements Batches {

    static final int MAX_BATCH = 40;

    private final class Entry implements Batch {
        private final long first;
        private final long[] times;
        private final boolean aborted;

        Entry(long first, long[] times, boolean aborted) {
            this.first = first;
            this.times = times;
            this.aborted = aborted;
        }

        @Override
        public long first() {
            return first;
        }

        @Override
        public long last() {
            return first + times.length - 1;
        }

        @Override
        public int bytes() {
            return 10 * times.length;
        }

        @Override
        public boolean isDeliverable() {
            return !aborted || defect == Defect.ABORTED_RECORDS_VISIBLE;
        }

        @Override
        public boolean hasDelays() {
            return Arrays.stream(times).anyMatch(time -> time > 0);
        }

        @Override
        public long deliverAt(long offset) {
            return times[defect == Defect.DELAY_OF_FIRST_RECORD_ONLY ? 0 : (int) (offset - first)];
        }
    }

    private final NavigableMap<Long, Entry> byLast = new TreeMap<>();
    private final Defect defect;
    private Entry current;
    /** The offsets in the current response. */
    final BitSet sent = new BitSet();

    long start;
    long end;

    SimulatedLog(Defect defect) {
        this.defect = defect;
    }

    void append(Random random, long now) {
        long[] times = new long[1 + random.nextInt(MAX_BATCH)];
        int delayedPercent = random.nextBoolean() ? 0 : random.nextInt(101);
        Arrays.setAll(times, _ -> random.nextInt(100) < delayedPercent ? now + random.nextInt(3_000) : 0);
        Entry entry = new Entry(end, times, random.nextInt(10) == 0);
        byLast.put(entry.last(), entry);
        end += times.length;
    }

    void compact(Random random) {
        Long last = byLast.ceilingKey(random.nextLong(end + 1));
        if (last != null) {
            byLast.remove(last);
        }
    }

    void deleteBefore(long offset) {
        start = Math.min(end, offset);
        byLast.headMap(start).clear();
    }

    /** Whether the group has to get the record at this offset. */
    boolean has(long offset) {
        Map.Entry<Long, Entry> found = byLast.ceilingEntry(offset);
        return offset >= start && found != null && found.getValue().first <= offset && !found.getValue().aborted;
    }

    long deliverAt(long offset) {
        Entry entry = byLast.ceilingEntry(offset).getValue();
        return entry.times[(int) (offset - entry.first)];
    }

    @Override
    public long limit() {
        return end;
    }

    @Override
    public Batch at(long offset) {
        Map.Entry<Long, Entry> found = byLast.ceilingEntry(offset);
        current = found == null ? null : found.getValue();
        return current;
    }

    @Override
    public void deliver(long first, long last) {
        sent.set((int) Math.max(first, current.first), (int) Math.min(last, current.last()) + 1);
    }
}
