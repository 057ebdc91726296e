package io.millrace.sql.function;

import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.DateTimes;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/** Tumbling and hopping windows on the calendar of a time zone, where a day may have 23 or 25 hours. */
public final class LocalWindows {

    /** By how much a change to winter time can lengthen a window. */
    public static final long MAX_EXCESS = 2 * DateTimes.HOUR;

    private LocalWindows() {}

    /** Returns the start and end of each window that holds the instant, latest first. */
    public static Long[] bounds(Plan.TimeWindow window, long time) {
        ZoneId zone = ZoneId.of(window.zone());
        long local = DateTimes.toLocal(DateTimes.finite(time), zone);
        List<Long> bounds = new ArrayList<>();
        // A bound may be a local time that is skipped or repeated, so the neighbors are candidates, too.
        for (long start = local - Math.floorMod(local - window.offset(), window.slide()) + window.slide();
                start + window.size() + DateTimes.DAY > local;
                start -= window.slide()) {
            long from = DateTimes.toInstant(start, zone);
            long to = DateTimes.toInstant(start + window.size(), zone);
            if (from <= time && time < to) {
                bounds.add(from);
                bounds.add(to);
            }
        }
        return bounds.toArray(Long[]::new);
    }
}
