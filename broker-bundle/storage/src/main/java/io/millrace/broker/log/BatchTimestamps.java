package io.millrace.broker.log;

import java.io.IOException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads timestamps from the batch headers of a segment whose time index has no entry. */
final class BatchTimestamps {

    private BatchTimestamps() {}

    /** Returns the greatest timestamp before any damage, or -1. A reader that reaches the damage reports it. */
    static long greatest(SegmentFile file) throws IOException {
        long greatest = RecordBatch.NO_TIMESTAMP;
        try {
            for (RecordBatch batch : file.batchesFrom(0)) {
                greatest = Math.max(greatest, batch.maxTimestamp());
            }
        } catch (KafkaException | IllegalArgumentException failure) {
            ReadFailure.throwUnlessDamage(file.log(), failure);
        }
        return greatest;
    }
}
