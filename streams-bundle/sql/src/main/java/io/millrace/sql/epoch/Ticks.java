package io.millrace.sql.epoch;

import java.util.Map;

/**
 * The clock of transactional views. To the timeline it is one more topic of a source, whose end offset is the time in epoch
 * milliseconds. So each epoch has one instant, and all views and queries agree on it.
 */
public final class Ticks {

    /** No topic has this id. It is stored. */
    public static final String ID = "clock";

    public static final long INTERVAL_MILLIS = 1000;

    private Ticks() {}

    /** The timeline ignores a tick that is not later than all before it. */
    public static EpochRecord.Commit at(long time) {
        return new EpochRecord.Commit(ID, 0, Map.of(ID, time), null);
    }

    /** Returns the last regular tick at or before the time. */
    public static long floor(long time) {
        return time - time % INTERVAL_MILLIS;
    }

    /** Returns 0 if there is none. */
    public static long newest(Timeline timeline) {
        return timeline.newest(ID).map(tick -> tick.ends().getFirst()).orElse(0L);
    }

    /** Returns 0 if none of the snapshot's topics depends on the clock. */
    public static long of(Snapshot snapshot) {
        return snapshot.roots().getOrDefault(ID, 0L);
    }
}
