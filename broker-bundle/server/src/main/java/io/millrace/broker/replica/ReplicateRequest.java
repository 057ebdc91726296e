package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's request that pushes new data of some partitions to a follower. The records of all parts follow the header,
 * in order.
 *
 * @param sequence the sequence number within the connection
 */
record ReplicateRequest(long sequence, List<Part> parts) {

    /**
     * The data of one partition.
     *
     * @param position the follower's position that this part is for
     * @param result null if the sender does not lead the partition in that leader epoch
     * @param bytes the size of the records
     */
    record Part(PartitionId partition, FetchPosition position, FetchResult result, int bytes) {}

    private static final int PART_BYTES =
            PartitionId.BYTES + 2 * Integer.BYTES + Long.BYTES + 1 + 4 * Long.BYTES + 2 * Integer.BYTES;
    private static final int NONE = Integer.MIN_VALUE;
    private static final byte NOT_LED = 0;
    private static final byte LOCAL = 1;
    /** Releases without tiered storage read this as {@link #LOCAL}. */
    private static final byte TIERED = 2;

    ByteBuffer header() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + parts.size() * PART_BYTES)
                .putLong(sequence)
                .putInt(parts.size());
        for (Part part : parts) {
            part.partition.write(bytes);
            bytes.putInt(part.position.leaderEpoch())
                    .putLong(part.position.offset())
                    .putInt(part.position.lastEpoch());
            FetchResult result = part.result;
            bytes.put(result == null ? NOT_LED : result.tiered() ? TIERED : LOCAL);
            if (result != null) {
                EpochEnd diverging = result.diverging();
                bytes.putLong(result.startOffset())
                        .putLong(result.highWatermark())
                        .putLong(result.awaited())
                        .putInt(diverging == null ? NONE : diverging.epoch())
                        .putLong(diverging == null ? 0 : diverging.offset())
                        .putInt(part.bytes);
            }
        }
        return bytes.flip();
    }

    /** Reads the header and leaves the buffer at the start of the records. */
    static ReplicateRequest read(ByteBuffer bytes) {
        long sequence = bytes.getLong();
        int count = bytes.getInt();
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PartitionId partition = PartitionId.read(bytes);
            FetchPosition position = new FetchPosition(bytes.getInt(), bytes.getLong(), bytes.getInt());
            byte kind = bytes.get();
            if (kind == NOT_LED) {
                parts.add(new Part(partition, position, null, 0));
                continue;
            }
            long start = bytes.getLong();
            long highWatermark = bytes.getLong();
            long awaited = bytes.getLong();
            int epoch = bytes.getInt();
            long offset = bytes.getLong();
            EpochEnd diverging = epoch == NONE ? null : new EpochEnd(epoch, offset);
            parts.add(new Part(
                    partition,
                    position,
                    new FetchResult(start, highWatermark, awaited, diverging, kind == TIERED),
                    bytes.getInt()));
        }
        return new ReplicateRequest(sequence, parts);
    }
}
