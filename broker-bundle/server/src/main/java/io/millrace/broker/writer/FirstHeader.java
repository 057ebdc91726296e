package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Batch;
import java.nio.ByteBuffer;

/** A batch's header before anybody tried to store it. The broker writes to the batch's own, maybe before it finds that it cannot. */
record FirstHeader(ByteBuffer records, byte[] header) {

    private static final int BYTES = 61;

    static FirstHeader of(Batch batch) {
        ByteBuffer records = batch.records();
        byte[] header = new byte[Math.min(BYTES, records.remaining())];
        records.get(records.position(), header);
        return new FirstHeader(records, header);
    }

    /** Before another try. */
    void restore() {
        records.put(records.position(), header);
    }
}
