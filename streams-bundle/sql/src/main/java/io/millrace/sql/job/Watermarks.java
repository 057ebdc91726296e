package io.millrace.sql.job;

import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.type.DateTimes;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;

/**
 * A task's watermark: the minimum over its senders, which are source partitions or the tasks of earlier stages.
 *
 * <p>A sender that has read everything and stays silent for a whole timeout does not count. The watermark then moves only
 * to where the others were at the start of that timeout, so a backlog that reaches all partitions at once makes no row
 * late.
 */
final class Watermarks {

    /** The watermark of a sender that reads no time. */
    static final long UNBOUNDED = Long.MAX_VALUE;

    /** More than any time zone's offset, because a timestamp without a zone may be a local time. */
    private static final long MAX_LEAD_MICROS = DateTimes.DAY;

    private final long timeoutMillis;
    private final long[] senders;
    private final boolean[] heard;
    private long[] atPeriodStart;
    private long periodStart;
    private long floor = Long.MIN_VALUE;

    Watermarks(int count, long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
        senders = new long[count];
        heard = new boolean[count];
        Arrays.fill(senders, Long.MIN_VALUE);
    }

    void observe(int sender, long watermark) {
        senders[sender] = Math.max(senders[sender], watermark);
        heard[sender] = true;
    }

    /** Ignores a time that is far ahead of both the clock and the sender, as that of a device with a wrong clock. */
    void observeRecord(int sender, long watermark, long nowMillis) {
        if (watermark <= TimeBound.plus(Math.max(senders[sender], 1000 * nowMillis), MAX_LEAD_MICROS)) {
            observe(sender, watermark);
        }
    }

    long of(int sender) {
        return senders[sender];
    }

    long current() {
        long minimum = UNBOUNDED;
        for (long sender : senders) {
            minimum = Math.min(minimum, sender);
        }
        return Math.max(floor, minimum);
    }

    /** @param isCaughtUp whether a sender has nothing left to read, and nothing that it sent is under way */
    void tick(long now, IntPredicate isCaughtUp) {
        if (atPeriodStart != null && now - periodStart < timeoutMillis) {
            return;
        }
        if (atPeriodStart != null) {
            long active = UNBOUNDED;
            long highest = Long.MIN_VALUE;
            for (int i = 0; i < senders.length; i++) {
                if (senders[i] != UNBOUNDED) {
                    highest = Math.max(highest, atPeriodStart[i]);
                    active = heard[i] || !isCaughtUp.test(i) ? Math.min(active, atPeriodStart[i]) : active;
                }
            }
            floor = Math.max(floor, Math.min(active, highest));
        }
        atPeriodStart = senders.clone();
        periodStart = now;
        Arrays.fill(heard, false);
    }

    List<Long> save() {
        return LongStream.concat(LongStream.of(floor), LongStream.of(senders))
                .boxed()
                .toList();
    }

    void restore(List<?> saved) {
        floor = (Long) saved.getFirst();
        Arrays.setAll(senders, i -> (Long) saved.get(i + 1));
    }
}
