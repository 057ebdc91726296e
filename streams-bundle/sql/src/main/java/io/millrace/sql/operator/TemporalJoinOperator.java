package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Joins each left row with the latest right row of its key at its time. Both sides wait in one queue until the watermark
 * has passed them, so only the current version of each key is kept for longer.
 */
public final class TemporalJoinOperator implements Operator {

    private static final int QUEUE = 0;
    private static final int CURRENT = 1;

    /** A version sorts before a left row of the same time. */
    private static final byte VERSION = 0;

    private static final byte LEFT = 1;

    private final int id;
    private final Plan.TemporalJoin node;
    private final TimeBound leftTime;
    private final TimeBound rightTime;
    private final Context context;
    private final Bags bags;
    private final byte[] queue;
    private final Receiver out;
    private final UnaryOperator<Object[]> leftKeys;
    private final UnaryOperator<Object[]> rightKeys;
    private final UnaryOperator<Object[]> rightColumns;
    private final Evaluator residual;
    private final int rightWidth;
    private long processedUpTo = Long.MIN_VALUE;

    /** @param rightColumns what the result has of a version */
    public TemporalJoinOperator(
            int id,
            Plan.TemporalJoin node,
            List<Expr> rightColumns,
            TimeBound leftTime,
            TimeBound rightTime,
            Context context,
            Receiver out) {
        this.id = id;
        this.node = node;
        this.leftTime = leftTime;
        this.rightTime = rightTime;
        this.context = context;
        this.bags = new Bags(context.state());
        this.queue = State.group(id, QUEUE);
        this.out = out;
        this.leftKeys = Evaluators.projection(node.leftKeys());
        this.rightKeys = Evaluators.projection(node.rightKeys());
        this.rightColumns = Evaluators.projection(rightColumns);
        this.rightWidth = rightColumns.size();
        this.residual = Evaluators.compile(node.residual());
    }

    @Override
    public Receiver input(int index) {
        return (row, weight) -> enqueue(index == 0 ? LEFT : VERSION, index == 0 ? leftTime : rightTime, row, weight);
    }

    private void enqueue(byte side, TimeBound bound, Object[] row, long weight) {
        if (!(row[bound.column()] instanceof Long time)) {
            if (side == LEFT) {
                emit(row, null, weight);
            }
        } else if (TimeBound.plus(time, bound.lag()) < context.watermark()) {
            context.late(weight);
        } else {
            try {
                bags.add(
                        queue,
                        Bags.Copies.of(
                                ByteBuffer.allocate(Long.BYTES + 1)
                                        .put(SortBytes.ofTime(time))
                                        .put(side)
                                        .array(),
                                row,
                                weight));
            } catch (SqlException e) {
                context.bad(e, weight, side == LEFT ? row : null, node.left().types());
            }
        }
    }

    @Override
    public void flush(long watermark) {
        long end = TimeBound.plus(watermark, -Math.max(leftTime.lag(), rightTime.lag()));
        for (Bags.Copies entry : bags.scan(queue, SortBytes.ofTime(processedUpTo))) {
            if (SortBytes.time(entry.item()) >= end) {
                break;
            }
            bags.put(queue, entry.with(0, 0));
            try {
                process(entry.item()[Long.BYTES], entry.row(), entry.count());
            } catch (SqlException e) {
                context.bad(
                        e,
                        entry.count(),
                        entry.item()[Long.BYTES] == LEFT ? entry.row() : null,
                        node.left().types());
            }
        }
        processedUpTo = end;
    }

    private void process(byte side, Object[] row, long count) {
        Object[] key = (side == LEFT ? leftKeys : rightKeys).apply(row);
        byte[] group =
                Arrays.asList(key).contains(null) ? null : State.group(id, CURRENT, Bags.checked(RowCodec.key(key)));
        if (side == LEFT) {
            byte[] current = group == null ? null : bags.state().get(group);
            Object[] version = current == null ? null : RowCodec.decode(current);
            emit(
                    row,
                    version != null && residual.test(JoinOperator.concat(row, version))
                            ? rightColumns.apply(version)
                            : null,
                    count);
        } else if (group != null) {
            bags.state().put(group, RowCodec.encode(row));
        }
    }

    private void emit(Object[] row, Object[] version, long count) {
        if (version != null || node.outer()) {
            out.accept(JoinOperator.concat(row, version != null ? version : new Object[rightWidth]), count);
        }
    }
}
