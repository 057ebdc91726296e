package io.millrace.sql.operator;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.state.Timers;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the rows of each partition in order. After a batch of changes it computes the result of each changed partition
 * before and after, and passes on the difference.
 */
abstract class PartitionOperator implements Operator {

    private static final int ROWS = 0;
    private static final int TIMERS = 1;

    final Context context;
    final Bags bags;
    final Timers timers;
    final Receiver out;
    private final int id;
    private final List<SqlType> types;
    private final Projection partition;
    private final List<TimeBound> windows;
    private final Map<RowKey, Partition> changed = new LinkedHashMap<>();
    private int pending;

    private record Partition(byte[] key, TreeMap<byte[], Bags.Copies> changes) {}

    /** @param windows the partition keys that are window bounds; a partition is forgotten once one of them is late */
    PartitionOperator(
            int id, List<SqlType> types, List<Expr> partition, List<TimeBound> windows, Context context, Receiver out) {
        this.id = id;
        this.types = types;
        this.partition = new Projection(partition);
        this.windows = windows;
        this.context = context;
        this.bags = new Bags(context.state());
        this.timers = new Timers(context.state(), State.group(id, TIMERS));
        this.out = out;
    }

    /** Returns the bytes by which a row is sorted. */
    abstract byte[] order(Object[] row);

    /** Passes on the result for the {@link #relevant} rows of a partition. */
    abstract void compute(List<Bags.Copies> rows, Receiver result);

    /** Returns those of the sorted rows that the result depends on. */
    List<Bags.Copies> relevant(Iterable<Bags.Copies> rows) {
        List<Bags.Copies> all = new ArrayList<>();
        rows.forEach(all::add);
        return all;
    }

    /** A row that follows this many others can never be part of the result. At least 1. */
    long enough() {
        return Long.MAX_VALUE;
    }

    /** Called when a timer of the partition is due. */
    void onTimer(byte[] key, long watermark) {
        bags.state().clear(group(key));
    }

    final byte[] group(byte[] key) {
        return State.group(id, ROWS, key);
    }

    @Override
    public Receiver input(int index) {
        return this::add;
    }

    void add(Object[] row, long weight) {
        Object[] key;
        RowKey name;
        Partition batch;
        byte[] encodedKey;
        Bags.Copies change;
        try {
            key = partition.apply(row);
            name = new RowKey(key);
            batch = changed.get(name);
            encodedKey = batch == null ? Bags.checked(RowCodec.key(key)) : null;
            byte[] order = order(row);
            if (batch != null && batch.changes.size() >= enough() && follows(order, batch.changes.lastEntry())) {
                return;
            }
            change = Bags.Copies.of(order, row, weight);
        } catch (SqlException e) {
            context.bad(e, weight, row, types);
            return;
        }
        long expiry = TimeBound.expiry(windows, key);
        if (expiry < context.watermark()) {
            context.late(weight);
            return;
        }
        if (batch == null) {
            batch = new Partition(encodedKey, new TreeMap<>(Arrays::compareUnsigned));
            changed.put(name, batch);
            if (!windows.isEmpty()) {
                timers.schedule(expiry, encodedKey);
            }
        }
        batch.changes.merge(
                change.item(), change, (known, more) -> known.count() + more.count() == 0 ? null : known.plus(more));
        if (batch.changes.size() > enough()) {
            batch.changes.pollLastEntry();
        } else if (++pending >= BATCH) {
            drain();
        }
    }

    private static boolean follows(byte[] order, Map.Entry<byte[], Bags.Copies> row) {
        return Arrays.compareUnsigned(
                        order, 0, order.length, row.getKey(), 0, row.getValue().prefixLength())
                > 0;
    }

    @Override
    public void flush(long watermark) {
        drain();
        timers.fire(watermark, key -> onTimer(key, watermark));
    }

    private void drain() {
        for (Partition batch : changed.values()) {
            if (!batch.changes.isEmpty()) {
                update(batch.key, batch.changes);
            }
        }
        changed.clear();
        pending = 0;
    }

    /** @param changes not empty; the method may modify it */
    void update(byte[] key, TreeMap<byte[], Bags.Copies> changes) {
        byte[] group = group(key);
        List<Bags.Copies> before = relevant(bags.scan(group));
        changes.values().forEach(change -> bags.add(group, change));
        emitDifference(before, relevant(bags.scan(group)));
    }

    final void emitDifference(List<Bags.Copies> before, List<Bags.Copies> after) {
        if (before.isEmpty()) {
            collect(after, 1, out);
            return;
        }
        Map<List<Object>, Long> difference = new LinkedHashMap<>();
        collect(before, -1, (row, weight) -> difference.merge(Arrays.asList(row), -weight, Long::sum));
        collect(after, 1, (row, weight) -> difference.merge(Arrays.asList(row), weight, Long::sum));
        // Retractions come first, so that a key of the result is unique at every moment.
        for (int sign : new int[] {-1, 1}) {
            difference.forEach((row, weight) -> {
                if (Long.signum(weight) == sign) {
                    out.accept(row.toArray(), weight);
                }
            });
        }
    }

    /** {@link #compute} throws before it passes on a row, if at all. */
    private void collect(List<Bags.Copies> rows, long sign, Receiver result) {
        try {
            compute(rows, result);
        } catch (SqlException e) {
            rows.forEach(row -> context.bad(e, sign * row.count(), row.row(), types));
        }
    }
}
