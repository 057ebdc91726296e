package io.millrace.sql.operator;

import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.type.DateTimes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/** Assigns rows to session windows. With a watermark, it forgets a session once no row can extend it. */
public final class SessionOperator extends PartitionOperator {

    private static final int ROWS_BETWEEN_SEEKS = 32;

    private final Plan.TimeWindow node;
    private final TimeBound bound;
    private final boolean emitOnClose;

    /** @param bound null if the time has no watermark */
    public SessionOperator(
            int id, Plan.TimeWindow node, TimeBound bound, boolean emitOnClose, Context context, Receiver out) {
        super(id, node.input().types(), node.partition(), List.of(), context, out);
        this.node = node;
        this.bound = bound;
        this.emitOnClose = emitOnClose;
    }

    @Override
    void add(Object[] row, long weight) {
        if (row[node.time()] instanceof Long time) {
            if (bound != null && TimeBound.plus(time, bound.lag()) < context.watermark()) {
                context.late(weight);
            } else {
                super.add(row, weight);
            }
        }
    }

    @Override
    byte[] order(Object[] row) {
        long time = DateTimes.finite((Long) row[node.time()]);
        DateTimes.checkTimestamp(time + node.size());
        return SortBytes.ofTime(time);
    }

    @Override
    void compute(List<Bags.Copies> rows, Receiver result) {
        int first = 0;
        for (int i = 0; i < rows.size(); i++) {
            if (i == rows.size() - 1 || time(rows.get(i + 1)) >= end(rows.get(i))) {
                Long start = DateTimes.checkTimestamp(time(rows.get(first)));
                Long end = DateTimes.checkTimestamp(end(rows.get(i)));
                for (Bags.Copies copies : rows.subList(first, i + 1)) {
                    result.accept(FixedWindows.inWindow(copies.row(), start, end), copies.count());
                }
                first = i + 1;
            }
        }
    }

    private static long time(Bags.Copies copies) {
        return SortBytes.time(copies.item());
    }

    private long end(Bags.Copies last) {
        return time(last) + node.size();
    }

    /** The last watermark at which a row can still join the session. */
    private long expiry(Bags.Copies last) {
        return TimeBound.plus(end(last) - 1, bound.lag());
    }

    @Override
    void update(byte[] key, TreeMap<byte[], Bags.Copies> changes) {
        if (emitOnClose) {
            byte[] group = group(key);
            changes.values().forEach(change -> bags.add(group, change));
        } else {
            super.update(key, changes);
        }
        if (bound != null) {
            timers.schedule(expiry(changes.firstEntry().getValue()), key);
        }
    }

    @Override
    void onTimer(byte[] key, long watermark) {
        byte[] group = group(key);
        byte[] from = SortBytes.ofTime(Long.MIN_VALUE);
        for (Bags.Copies last = lastOfSession(group, from); last != null; last = lastOfSession(group, from)) {
            if (expiry(last) >= watermark) {
                timers.schedule(expiry(last), key);
                return;
            }
            close(group, from, end(last));
            from = SortBytes.ofTime(end(last));
        }
    }

    /** Returns the last row of the first session from an item on, or null. It skips most rows of a dense session. */
    private Bags.Copies lastOfSession(byte[] group, byte[] from) {
        Bags.Copies last = null;
        Iterator<Bags.Copies> rows = bags.scan(group, from).iterator();
        for (long read = 1; rows.hasNext(); read++) {
            Bags.Copies next = rows.next();
            if (last != null && time(next) >= end(last)) {
                break;
            }
            last = next;
            if (read % ROWS_BETWEEN_SEEKS == 0) {
                byte[] later = SortBytes.ofTime(time(last) + node.size() / 4 + 1);
                Bags.Copies ahead = bags.first(group, later);
                rows = ahead != null && time(ahead) < end(last)
                        ? bags.scan(group, later).iterator()
                        : rows;
            }
        }
        return last;
    }

    private void close(byte[] group, byte[] from, long end) {
        List<Bags.Copies> session = new ArrayList<>();
        for (Bags.Copies copies : bags.scan(group, from)) {
            if (time(copies) >= end) {
                break;
            }
            session.add(copies);
        }
        if (emitOnClose) {
            compute(session, out);
        }
        session.forEach(copies -> bags.put(group, copies.with(0, 0)));
    }
}
