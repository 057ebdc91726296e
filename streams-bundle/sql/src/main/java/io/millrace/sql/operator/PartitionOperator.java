package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.state.Timers;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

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
    private final UnaryOperator<Object[]> partition;
    private final List<TimeBound> windows;
    private final Map<Bytes, TreeMap<byte[], Bags.Copies>> changed = new LinkedHashMap<>();
    private int pending;

    /** @param windows the partition keys that are window bounds; a partition is forgotten once one of them is late */
    PartitionOperator(int id, List<Expr> partition, List<TimeBound> windows, Context context, Receiver out) {
        this.id = id;
        this.partition = Evaluators.projection(partition);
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
        Bytes encodedKey;
        Bags.Copies change;
        try {
            key = partition.apply(row);
            encodedKey = new Bytes(Bags.checked(RowCodec.key(key)));
            change = Bags.Copies.of(order(row), row, weight);
        } catch (SqlException e) {
            context.bad(e, weight);
            return;
        }
        long expiry = TimeBound.expiry(windows, key);
        if (expiry < context.watermark()) {
            context.late(weight);
            return;
        }
        TreeMap<byte[], Bags.Copies> changes = changed.get(encodedKey);
        if (changes == null) {
            changes = new TreeMap<>(Arrays::compareUnsigned);
            changed.put(encodedKey, changes);
            if (!windows.isEmpty()) {
                timers.schedule(expiry, encodedKey.value());
            }
        }
        changes.merge(
                change.item(), change, (known, more) -> known.count() + more.count() == 0 ? null : known.plus(more));
        if (++pending >= BATCH) {
            drain();
        }
    }

    @Override
    public void flush(long watermark) {
        drain();
        timers.fire(watermark, key -> onTimer(key, watermark));
    }

    private void drain() {
        changed.forEach((key, changes) -> {
            if (!changes.isEmpty()) {
                update(key.value(), changes);
            }
        });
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
        Map<List<Object>, Long> difference = new LinkedHashMap<>();
        collect(before, -1, difference);
        collect(after, 1, difference);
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
    private void collect(List<Bags.Copies> rows, long sign, Map<List<Object>, Long> difference) {
        try {
            compute(rows, (row, weight) -> difference.merge(Arrays.asList(row), sign * weight, Long::sum));
        } catch (SqlException e) {
            context.bad(e, sign * rows.stream().mapToLong(Bags.Copies::count).sum());
        }
    }
}
