package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Batch;
import java.nio.ByteBuffer;

/**
 * A copy of a batch's header from before the first attempt. The broker overwrites the header, even if the append fails.
 */
record OriginalHeader(ByteBuffer records, byte[] header) {

    private static final int BYTES = 61;

    static OriginalHeader of(Batch batch) {
        ByteBuffer records = batch.records();
        byte[] header = new byte[Math.min(BYTES, records.remaining())];
        records.get(records.position(), header);
        return new OriginalHeader(records, header);
    }

    /** Restores the header before a retry. */
    void restore() {
        records.put(records.position(), header);
    }
}
