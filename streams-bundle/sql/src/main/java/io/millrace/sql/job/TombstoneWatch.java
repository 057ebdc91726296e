package io.millrace.sql.job;

import io.millrace.sql.platform.Topics;
import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.UnrecoverableException;
import java.time.Duration;

/**
 * Stops a view that may have missed a tombstone of a table or view, and would keep its row for ever. That takes a gap in the
 * offsets, at a place that the view reaches later than tombstones are kept. Times are in epoch milliseconds.
 */
final class TombstoneWatch {

    private static final long SAVE_INTERVAL_MILLIS = Duration.ofHours(1).toMillis();

    private final InputPartition input;
    private final State state;
    private final byte[] key;
    /** The view has read all that was written before this time, or did not exist then. It is 0 until the first tick. */
    private long readUntil;

    private long saved;
    private long now;
    /** The offset after the last one that this run has reached. */
    private long expected;

    TombstoneWatch(InputPartition input, State state) {
        this.input = input;
        this.state = state;
        this.key = State.group(-1, 4, RowCodec.encode(new Object[] {input.topic(), (long) input.partition()}));
        byte[] stored = state.get(key);
        saved = stored == null ? 0 : (Long) RowCodec.decode(stored)[0];
        readUntil = saved;
    }

    void tick(long time) {
        now = time;
        if (readUntil == 0) {
            readUntil = time;
        }
        if (input.isCaughtUp()) {
            reach(input.position(), time);
        }
    }

    /** Called before the head is processed. */
    void read(long timestamp) {
        reach(input.position() + 1, timestamp);
    }

    private void reach(long next, long time) {
        // One offset may be a commit marker.
        if (input.position() > Math.max(expected, input.startOffset()) + 1
                && now - readUntil > Topics.TOMBSTONE_MILLIS) {
            throw new UnrecoverableException("it has lagged behind topic " + input.topic()
                    + " for longer than that keeps tombstones; drop the view or sink and create it again");
        }
        expected = next;
        readUntil = Math.max(readUntil, Math.min(time, now));
    }

    boolean isUnsaved() {
        return readUntil - saved > SAVE_INTERVAL_MILLIS;
    }

    void flush() {
        if (isUnsaved()) {
            state.put(key, RowCodec.encode(new Object[] {readUntil}));
            saved = readUntil;
        }
    }
}
