package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A follower's acknowledgement. It reports the follower's progress and thereby requests the next records.
 *
 * @param supply the sequence number of the last {@link Supply} that it applied; 0 before the first
 */
record Report(long supply, List<Progress> progress) {

    /**
     * The progress in one partition.
     *
     * @param position its leader epoch is {@link #GONE} if the node no longer follows the partition
     * @param journaled the offset after the last record on stable storage
     * @param start the log start offset; {@link #NO_START} from releases that do not send it
     */
    record Progress(PartitionId partition, FetchPosition position, long journaled, long start) {
    }

    static final int GONE = -1;
    /** So high that no DeleteRecords request waits for it. */
    static final long NO_START = Long.MAX_VALUE;
    private static final int PROGRESS_BYTES = PartitionId.BYTES + 2 * Integer.BYTES + 2 * Long.BYTES;

    ByteBuffer bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + progress.size() * (PROGRESS_BYTES + Long.BYTES)).putLong(supply).putInt(progress.size());
        for (Progress one : progress) {
            one.partition.write(bytes);
            bytes.putInt(one.position.leaderEpoch()).putLong(one.position.offset()).putInt(one.position.lastEpoch()).putLong(one.journaled);
        }
        // The log start offsets come last, where releases that do not know them stop reading.
        progress.forEach(one -> bytes.putLong(one.start));
        return bytes.flip();
    }

    static Report read(ByteBuffer bytes) {
        long supply = bytes.getLong();
        int count = bytes.getInt();
        int starts = bytes.position() + count * PROGRESS_BYTES;
        List<Progress> progress = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            progress.add(new Progress(PartitionId.read(bytes), new FetchPosition(bytes.getInt(), bytes.getLong(), bytes.getInt()), bytes.getLong(),
                    starts < bytes.limit() ? bytes.getLong(starts + i * Long.BYTES) : NO_START));
        }
        return new Report(supply, progress);
    }
}
