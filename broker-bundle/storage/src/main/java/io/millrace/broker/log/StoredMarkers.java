package io.millrace.broker.log;

import java.util.Iterator;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads transaction markers from batches whose checksums may not have been verified. A damaged batch is never decoded:
 * one bit turns an abort into a commit, and a codec's {@code IOException} would look like a failure of the disk.
 */
final class StoredMarkers {

    private StoredMarkers() {}

    /** Tells a damaged marker from records whose control flag was flipped by its lack of a sequence number. */
    static boolean isMarker(RecordBatch batch) {
        return batch.isControlBatch() && (batch.baseSequence() == RecordBatch.NO_SEQUENCE || batch.isValid());
    }

    /** Whether the batch is or may have been a marker, and fails its checksum. Reads only the header of any other. */
    static boolean isDamaged(RecordBatch batch) {
        return (batch.isControlBatch() || (batch.isTransactional() && batch.baseSequence() == RecordBatch.NO_SEQUENCE))
                && !batch.isValid();
    }

    /**
     * Returns null if the cleaner has kept only the batch, for the producer's epoch. A damaged marker counts as an abort,
     * so that it neither contradicts the transaction index nor exposes records when that is rebuilt.
     */
    static EndTransactionMarker read(RecordBatch marker) {
        if (!marker.isValid()) {
            return new EndTransactionMarker(ControlRecordType.ABORT, 0);
        }
        Iterator<Record> records = marker.iterator();
        return records.hasNext() ? EndTransactionMarker.deserialize(records.next()) : null;
    }

    static boolean isAbort(RecordBatch batch) {
        EndTransactionMarker marker = isMarker(batch) ? read(batch) : null;
        return marker != null && marker.controlType() == ControlRecordType.ABORT;
    }
}
