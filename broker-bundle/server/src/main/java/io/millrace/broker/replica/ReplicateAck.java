package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A follower's acknowledgement. It reports the follower's progress and thereby requests the next records.
 *
 * @param sequence the sequence number of the last {@link ReplicateRequest} that it applied; 0 before the first
 */
record ReplicateAck(long sequence, List<Progress> progress) {

    /**
     * The progress in one partition.
     *
     * @param position its leader epoch is {@link #NOT_FOLLOWING} if the node no longer follows the partition
     * @param journaled the offset after the last record on stable storage
     * @param logStartOffset the log start offset; {@link #UNKNOWN_LOG_START} from releases that do not send it
     * @param hasConsumers whether consumers read this replica, so that it needs each high watermark at once
     */
    record Progress(
            PartitionId partition, FetchPosition position, long journaled, long logStartOffset, boolean hasConsumers) {

        Progress(PartitionId partition, FetchPosition position, long journaled, long logStartOffset) {
            this(partition, position, journaled, logStartOffset, false);
        }
    }

    static final int NOT_FOLLOWING = -1;
    /** So high that no DeleteRecords request waits for it. */
    static final long UNKNOWN_LOG_START = Long.MAX_VALUE;

    private static final int PROGRESS_BYTES = PartitionId.BYTES + 2 * Integer.BYTES + 2 * Long.BYTES;

    ByteBuffer bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(
                        Long.BYTES + Integer.BYTES + progress.size() * (PROGRESS_BYTES + Long.BYTES + 1))
                .putLong(sequence)
                .putInt(progress.size());
        for (Progress entry : progress) {
            entry.partition.write(bytes);
            bytes.putInt(entry.position.leaderEpoch())
                    .putLong(entry.position.offset())
                    .putInt(entry.position.lastEpoch())
                    .putLong(entry.journaled);
        }
        // The log start offsets and the flags come last, where releases that do not know them stop reading.
        progress.forEach(entry -> bytes.putLong(entry.logStartOffset));
        if (progress.stream().anyMatch(Progress::hasConsumers)) {
            progress.forEach(entry -> bytes.put((byte) (entry.hasConsumers ? 1 : 0)));
        }
        return bytes.flip();
    }

    static ReplicateAck read(ByteBuffer bytes) {
        long sequence = bytes.getLong();
        int count = bytes.getInt();
        int startOffsetsAt = bytes.position() + count * PROGRESS_BYTES;
        int flagsAt = startOffsetsAt + count * Long.BYTES;
        List<Progress> progress = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            progress.add(new Progress(
                    PartitionId.read(bytes),
                    new FetchPosition(bytes.getInt(), bytes.getLong(), bytes.getInt()),
                    bytes.getLong(),
                    startOffsetsAt < bytes.limit() ? bytes.getLong(startOffsetsAt + i * Long.BYTES) : UNKNOWN_LOG_START,
                    flagsAt < bytes.limit() && bytes.get(flagsAt + i) != 0));
        }
        return new ReplicateAck(sequence, progress);
    }
}
