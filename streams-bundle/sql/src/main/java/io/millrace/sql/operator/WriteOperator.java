package io.millrace.sql.operator;

import io.millrace.sql.format.RowEncoder;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.Key;
import io.millrace.sql.state.State;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes a view's rows to its topic. With key columns, the input must have at most one row for each key at every moment.
 * Without them, the copies of a row are numbered, so that each can be deleted by a tombstone.
 */
public final class WriteOperator implements Operator {

    private final RowFormat format;
    private final RowEncoder encoder;
    private final int task;
    private final Context context;
    private final byte[] counts;
    private final Target topic;
    private final Map<Key, Change> changes = new LinkedHashMap<>();
    private long pendingBytes;

    /** The values of one record key before and after a batch; null for none. */
    private record Change(byte[] before, byte[] after) {}

    /** Takes the records. */
    public interface Target {
        /** Each argument may be null. @param before the last value of the key */
        void accept(byte[] key, byte[] before, byte[] after);
    }

    public WriteOperator(int id, RowFormat format, int task, Context context, Target topic) {
        this.format = format;
        this.encoder = new RowEncoder(format);
        this.task = task;
        this.context = context;
        this.counts = State.group(id, 0);
        this.topic = topic;
    }

    @Override
    public Receiver input(int index) {
        return this::write;
    }

    private void write(Object[] row, long weight) {
        byte[] key;
        byte[] value;
        try {
            key = format.key() == null ? null : encoder.key(row);
            value = encoder.value(row);
        } catch (SqlException e) {
            context.bad(e, weight, row, Exprs.map(format.columns(), Column::type));
            return;
        }
        if (format.appendOnly()) {
            for (long i = 0; i < weight; i++) {
                topic.accept(key, null, value);
            }
        } else if (key != null) {
            change(key, value, weight > 0);
        } else {
            writeCopies(value, weight);
        }
    }

    private void writeCopies(byte[] value, long weight) {
        String digest = encoder.digest(value);
        byte[] item = HexFormat.of().parseHex(digest);
        byte[] stored = context.state().get(counts, item);
        long before = stored == null ? 0 : (Long) RowCodec.decode(stored)[0];
        long after = Bags.checkedCount(before + weight);
        context.state().put(counts, item, after == 0 ? null : RowCodec.encode(new Object[] {after}));
        for (long copy = Math.min(before, after); copy < Math.max(before, after); copy++) {
            // Other tasks may have copies of the same row.
            change(RowEncoder.rowId(digest + "-" + task + "-" + copy), value, weight > 0);
        }
    }

    private void change(byte[] key, byte[] value, boolean added) {
        changes.merge(
                new Key(key),
                added ? new Change(null, value) : new Change(value, null),
                (first, last) -> new Change(first.before, last.after));
        pendingBytes += value.length;
        if (changes.size() >= BATCH || pendingBytes > 16 << 20) {
            flush(context.watermark());
        }
    }

    @Override
    public void advance(long watermark) {}

    @Override
    public void flush(long watermark) {
        changes.forEach((key, change) -> {
            if (!Arrays.equals(change.before, change.after)) {
                topic.accept(key.bytes(), change.before, change.after);
            }
        });
        changes.clear();
        pendingBytes = 0;
    }
}
