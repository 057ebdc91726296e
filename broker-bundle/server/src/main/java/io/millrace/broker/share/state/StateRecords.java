package io.millrace.broker.share.state;

import io.millrace.broker.share.queue.StateRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The records of {@code __share_group_state}: for each share partition a header, and one record per page with
 * unfinished offsets. The key types are outside Kafka's range, because the layout is not Kafka's.
 */
final class StateRecords {

    private static final short HEADER = 1000;
    private static final short PAGE = 1001;
    private static final byte VERSION = 0;
    /** Two offsets within the page, the state, the count and the time. */
    private static final int MAX_RANGE_BYTES = 2 + 1 + 5 + 10;

    static final long NO_PAGE = -1;

    /** @param page the first offset of the page, or {@link #NO_PAGE} for the header */
    record Key(String group, PartitionId partition, long page) {}

    private StateRecords() {}

    static byte[] key(String group, PartitionId partition, long page) {
        byte[] name = group.getBytes(StandardCharsets.UTF_8);
        ByteBuffer key = ByteBuffer.allocate(2 + 4 + name.length + 16 + 4 + (page == NO_PAGE ? 0 : 8))
                .putShort(page == NO_PAGE ? HEADER : PAGE)
                .putInt(name.length)
                .put(name)
                .putLong(partition.topic().getMostSignificantBits())
                .putLong(partition.topic().getLeastSignificantBits())
                .putInt(partition.index());
        return (page == NO_PAGE ? key : key.putLong(page)).array();
    }

    static Key readKey(ByteBuffer key) {
        short type = key.getShort();
        if (type != HEADER && type != PAGE) {
            throw new IllegalStateException("unknown type " + type + " of a share state record");
        }
        byte[] name = new byte[key.getInt()];
        key.get(name);
        PartitionId partition = new PartitionId(new Uuid(key.getLong(), key.getLong()), key.getInt());
        return new Key(new String(name, StandardCharsets.UTF_8), partition, type == PAGE ? key.getLong() : NO_PAGE);
    }

    static byte[] header(StoredState state) {
        return ByteBuffer.allocate(1 + 3 * 4 + 2 * 8)
                .put(VERSION)
                .putInt(state.groupEpoch)
                .putInt(state.stateEpoch)
                .putInt(state.leaderEpoch)
                .putLong(state.start)
                .putLong(state.end)
                .array();
    }

    static void readHeader(ByteBuffer value, StoredState into) {
        checkVersion(value);
        into.groupEpoch = value.getInt();
        into.stateEpoch = value.getInt();
        into.leaderEpoch = value.getInt();
        into.start = value.getLong();
        into.end = value.getLong();
    }

    /** Returns null, a tombstone, for a page without ranges. */
    static byte[] page(long page, Collection<StateRange> ranges) {
        if (ranges.isEmpty()) {
            return null;
        }
        ByteBuffer value =
                ByteBuffer.allocate(1 + ranges.size() * MAX_RANGE_BYTES).put(VERSION);
        for (StateRange range : ranges) {
            value.put((byte) (range.first() - page)).put((byte) (range.last() - page));
            value.put((byte) (range.state() == StateRange.State.ARCHIVING ? 1 : 0));
            ByteUtils.writeUnsignedVarint(range.count(), value);
            ByteUtils.writeVarlong(range.notBefore(), value);
        }
        return Arrays.copyOf(value.array(), value.position());
    }

    static List<StateRange> readPage(long page, ByteBuffer value) {
        checkVersion(value);
        List<StateRange> ranges = new ArrayList<>();
        while (value.hasRemaining()) {
            ranges.add(new StateRange(
                    page + Byte.toUnsignedInt(value.get()),
                    page + Byte.toUnsignedInt(value.get()),
                    value.get() == 1 ? StateRange.State.ARCHIVING : StateRange.State.AVAILABLE,
                    ByteUtils.readUnsignedVarint(value),
                    ByteUtils.readVarlong(value)));
        }
        return ranges;
    }

    private static void checkVersion(ByteBuffer value) {
        byte version = value.get();
        if (version != VERSION) {
            throw new IllegalStateException(
                    "a share state record has version " + version + ", which a later release wrote");
        }
    }
}
