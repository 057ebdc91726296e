package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A follower says how far it is, which also asks for what comes next.
 *
 * @param supply number of the last {@link Supply} that it has taken in; 0 before there was one
 */
record Report(long supply, List<Progress> progress) {

    /**
     * Of one partition.
     *
     * @param position  whose leader epoch is {@link #GONE} if the partition is not followed here any more
     * @param journaled offset behind the last record on stable storage
     * @param start     offset of its first record; {@link #NO_START} from nodes of releases that do not tell
     */
    record Progress(PartitionId partition, FetchPosition position, long journaled, long start) {
    }

    static final int GONE = -1;
    /** So late that nobody waits for it. */
    static final long NO_START = Long.MAX_VALUE;
    private static final int PROGRESS_BYTES = PartitionId.BYTES + 2 * Integer.BYTES + 2 * Long.BYTES;

    ByteBuffer bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + progress.size() * (PROGRESS_BYTES + Long.BYTES)).putLong(supply).putInt(progress.size());
        for (Progress one : progress) {
            one.partition.write(bytes);
            bytes.putInt(one.position.leaderEpoch()).putLong(one.position.offset()).putInt(one.position.lastEpoch()).putLong(one.journaled);
        }
        // Behind all else, where releases that do not know them do not look.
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
