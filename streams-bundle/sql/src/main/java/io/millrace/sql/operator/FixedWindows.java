package io.millrace.sql.operator;

import io.millrace.sql.function.LocalWindows;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;

/** Passes on each row once for every tumbling or hopping window that holds it. */
final class FixedWindows implements Receiver {

    private final Plan.TimeWindow node;
    private final Context context;
    private final Receiver out;

    /** The start and end of each window of the last row, latest first. The next row mostly has the same. */
    private Long[] bounds = {};

    FixedWindows(Plan.TimeWindow node, Context context, Receiver out) {
        this.node = node;
        this.context = context;
        this.out = out;
    }

    @Override
    public void accept(Object[] row, long weight) {
        if (!(row[node.time()] instanceof Long time)) {
            return;
        }
        try {
            long last = DateTimes.finite(time) - Math.floorMod(time - node.offset(), node.slide());
            if (node.zone() != null) {
                bounds = LocalWindows.bounds(node, time);
            } else if (!hasWindowsOf(time, last)) {
                bounds = bounds(time, last);
            }
        } catch (SqlException e) {
            context.bad(e, weight, row, node.input().types());
            return;
        }
        for (int i = 0; i < bounds.length; i += 2) {
            out.accept(inWindow(row, bounds[i], bounds[i + 1]), weight);
        }
    }

    /** Unless the size is a multiple of the slide, the number of windows varies between two starts. */
    private boolean hasWindowsOf(long time, long lastStart) {
        return bounds.length > 0
                && bounds[0] == lastStart
                && bounds[bounds.length - 1] > time
                && bounds[bounds.length - 1] - node.slide() <= time;
    }

    private Long[] bounds(long time, long lastStart) {
        List<Long> all = new ArrayList<>();
        for (long start = lastStart; start + node.size() > time; start -= node.slide()) {
            all.add(DateTimes.checkTimestamp(start));
            all.add(DateTimes.checkTimestamp(start + node.size()));
        }
        return all.toArray(Long[]::new);
    }

    static Object[] inWindow(Object[] row, Long start, Long end) {
        Object[] result = new Object[row.length + 2];
        System.arraycopy(row, 0, result, 0, row.length);
        result[row.length] = start;
        result[row.length + 1] = end;
        return result;
    }
}
