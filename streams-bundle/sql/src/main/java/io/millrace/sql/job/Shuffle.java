package io.millrace.sql.job;

import io.millrace.sql.function.Evaluators;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Receiver;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.state.Bags;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * Sends rows to the tasks of a later stage. A record holds many rows: the index of the shuffle's step, and then the
 * weight, length and bytes of each row. A record with the index -1 holds a {@link Progress}. The format is stored.
 */
final class Shuffle implements Operator {

    private static final short PROGRESS = -1;
    private static final int RECORD_BYTES = 32 << 10;

    /**
     * A task's watermark. It follows all rows that were sent under an earlier one.
     *
     * @param caughtUp whether the task reads source topics, and has read all of them
     */
    record Progress(int stage, int task, long watermark, boolean caughtUp) {

        byte[] encode() {
            return ByteBuffer.allocate(Short.BYTES + 2 * Integer.BYTES + Long.BYTES + 1)
                    .putShort(PROGRESS)
                    .putInt(stage)
                    .putInt(task)
                    .putLong(watermark)
                    .put((byte) (caughtUp ? 1 : 0))
                    .array();
        }
    }

    private final int step;
    private final UnaryOperator<Object[]> keys;
    private final boolean gathers;
    private final Context context;
    private final ByteBuffer[] buffers;
    private final BiConsumer<Integer, byte[]> topic;

    /** @param topic takes the partition and the value of each record */
    Shuffle(int step, List<Expr> keys, int partitions, Context context, BiConsumer<Integer, byte[]> topic) {
        this.step = step;
        this.keys = Evaluators.projection(keys);
        this.gathers = keys.isEmpty() || partitions == 1;
        this.context = context;
        this.buffers = new ByteBuffer[partitions];
        this.topic = topic;
    }

    @Override
    public Receiver input(int index) {
        return this::send;
    }

    private void send(Object[] row, long weight) {
        int partition;
        byte[] encoded;
        try {
            partition = gathers ? 0 : partition(RowCodec.key(keys.apply(row)));
            encoded = Bags.checked(RowCodec.encode(row));
        } catch (SqlException e) {
            context.bad(e, weight, null, List.of());
            return;
        }
        int length = Long.BYTES + Integer.BYTES + encoded.length;
        if (buffers[partition] != null && buffers[partition].remaining() < length) {
            flushPartition(partition);
        }
        if (buffers[partition] == null) {
            buffers[partition] = ByteBuffer.allocate(Math.max(RECORD_BYTES, Short.BYTES + length))
                    .putShort((short) step);
        }
        buffers[partition].putLong(weight).putInt(encoded.length).put(encoded);
    }

    /** State is where this function has put it, so it never changes. */
    private int partition(byte[] key) {
        return (int) ((Arrays.hashCode(key) * 0x9e3779b97f4a7c15L >>> 33) % buffers.length);
    }

    private void flushPartition(int partition) {
        topic.accept(partition, Arrays.copyOf(buffers[partition].array(), buffers[partition].position()));
        buffers[partition] = null;
    }

    /** Later stages learn the watermark only after a flush. */
    @Override
    public void advance(long watermark) {}

    @Override
    public void flush(long watermark) {
        for (int partition = 0; partition < buffers.length; partition++) {
            if (buffers[partition] != null) {
                flushPartition(partition);
            }
        }
    }

    /** Passes on the content of a record. @param receivers returns the receiver of a step's rows */
    static void receive(ByteBuffer value, IntFunction<Receiver> receivers, Consumer<Progress> progress) {
        short step = value.getShort();
        if (step == PROGRESS) {
            progress.accept(new Progress(value.getInt(), value.getInt(), value.getLong(), value.get() == 1));
            return;
        }
        Receiver receiver = receivers.apply(step);
        while (value.hasRemaining()) {
            long weight = value.getLong();
            byte[] row = new byte[value.getInt()];
            value.get(row);
            receiver.accept(RowCodec.decode(row), weight);
        }
    }
}
