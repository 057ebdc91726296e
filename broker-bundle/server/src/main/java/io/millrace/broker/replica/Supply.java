package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's request that pushes new data of some partitions to a follower. The records of all parts follow the header,
 * in order.
 *
 * @param number the sequence number within the connection
 */
record Supply(long number, List<Part> parts) {

    /**
     * The data of one partition.
     *
     * @param asked the follower's position that this part is for
     * @param answer null if the sender does not lead the partition in that leader epoch
     * @param bytes the size of the records
     */
    record Part(PartitionId partition, FetchPosition asked, FetchAnswer answer, int bytes) {
    }

    private static final int PART_BYTES = PartitionId.BYTES + 2 * Integer.BYTES + Long.BYTES + 1 + 4 * Long.BYTES + 2 * Integer.BYTES;
    private static final int NONE = Integer.MIN_VALUE;

    ByteBuffer head() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + parts.size() * PART_BYTES).putLong(number).putInt(parts.size());
        for (Part part : parts) {
            part.partition.write(bytes);
            bytes.putInt(part.asked.leaderEpoch()).putLong(part.asked.offset()).putInt(part.asked.lastEpoch());
            FetchAnswer answer = part.answer;
            bytes.put((byte) (answer == null ? 0 : 1));
            if (answer != null) {
                EpochEnd diverging = answer.diverging();
                bytes.putLong(answer.startOffset()).putLong(answer.highWatermark()).putLong(answer.awaited())
                        .putInt(diverging == null ? NONE : diverging.epoch()).putLong(diverging == null ? 0 : diverging.offset()).putInt(part.bytes);
            }
        }
        return bytes.flip();
    }

    /** Reads the header and leaves the buffer at the start of the records. */
    static Supply read(ByteBuffer bytes) {
        long number = bytes.getLong();
        int count = bytes.getInt();
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PartitionId partition = PartitionId.read(bytes);
            FetchPosition asked = new FetchPosition(bytes.getInt(), bytes.getLong(), bytes.getInt());
            if (bytes.get() == 0) {
                parts.add(new Part(partition, asked, null, 0));
                continue;
            }
            long start = bytes.getLong();
            long highWatermark = bytes.getLong();
            long awaited = bytes.getLong();
            int epoch = bytes.getInt();
            long offset = bytes.getLong();
            EpochEnd diverging = epoch == NONE ? null : new EpochEnd(epoch, offset);
            parts.add(new Part(partition, asked, new FetchAnswer(start, highWatermark, awaited, diverging), bytes.getInt()));
        }
        return new Supply(number, parts);
    }
}
