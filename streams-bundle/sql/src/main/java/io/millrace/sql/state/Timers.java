package io.millrace.sql.state;

import java.util.Arrays;
import java.util.function.Consumer;

/** Keys that are due once the watermark has passed their time. */
public final class Timers {

    private static final byte[] PRESENT = {1};

    private final State state;
    private final byte[] group;

    /** No timer is earlier. It saves a seek over the tombstones of those that have fired. */
    private long earliest = Long.MIN_VALUE;

    public Timers(State state, byte[] group) {
        this.state = state;
        this.group = group;
    }

    public void schedule(long time, byte[] key) {
        byte[] item = SortBytes.ofTime(time, key);
        if (state.get(group, item) == null) {
            state.put(group, item, PRESENT);
        }
        earliest = Math.min(earliest, time);
    }

    /** Removes the timers before the watermark and passes on their keys. The action may schedule later timers. */
    public void fire(long watermark, Consumer<byte[]> action) {
        if (earliest >= watermark) {
            return;
        }
        for (State.Entry timer : state.scan(group, SortBytes.ofTime(earliest))) {
            if (SortBytes.time(timer.item()) >= watermark) {
                break;
            }
            state.put(group, timer.item(), null);
            action.accept(Arrays.copyOfRange(timer.item(), Long.BYTES, timer.item().length));
        }
        earliest = watermark;
    }
}
