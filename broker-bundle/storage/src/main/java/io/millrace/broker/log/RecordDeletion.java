package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import org.apache.kafka.common.errors.KafkaStorageException;

/** DeleteRecords, which must free space also on a disk that has no room for the new log start offset. */
final class RecordDeletion {

    private RecordDeletion() {}

    /** @see PartitionLog#deleteBefore */
    static long deleteBefore(SegmentedLog log, long offset, long now) {
        if (log.limits().tiered() && log.flush().durableOffset() < offset) {
            // After a power loss the log would skip to the offset, without the state that the lost records leave.
            log.flush().sync();
        }
        try {
            long start = log.files().deleteBefore(offset);
            if (log.files().segments().count() > 1
                    && log.files().segments().first().endOffset() <= start) {
                // A busy topic grows by gigabytes until the next retention check.
                log.deleteLater(() -> {
                    if (log.isOnline()) {
                        LogRetention.apply(log, 0, now);
                    }
                });
            }
            return start;
        } catch (KafkaStorageException e) {
            if (!log.isOnline() || !(e.getCause() instanceof IOException cause) || !Shortage.SPACE.isWhy(cause)) {
                throw e;
            }
            try {
                deleteWholeSegments(log, offset, now);
            } catch (IOException stillFull) {
                e.addSuppressed(stillFull);
            }
            throw new KafkaStorageException(
                    log.topicPartition() + ": the disk is full, so only the whole segments before offset " + offset
                            + " are deleted; retry after file.delete.delay.ms, when their space is free",
                    e);
        }
    }

    private static void deleteWholeSegments(SegmentedLog log, long offset, long now) throws IOException {
        try {
            LogRetention.apply(
                    log, Math.min(offset, log.files().segments().active().baseOffset()), now);
        } finally {
            // A retry for the offset at which the log now starts succeeds without a write.
            DurableFile.syncFolder(log.folder());
        }
    }
}
