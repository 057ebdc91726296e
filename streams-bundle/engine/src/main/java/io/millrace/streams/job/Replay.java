package io.millrace.streams.job;

import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.streams.flow.CommittedRecords;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.Record;

/** Reads a topic that only its job writes, from its first record to its last. */
final class Replay {

    private static final int SLICE_BYTES = 1024 * 1024;
    private static final Duration LOOK_UP = Duration.ofMillis(100);

    private Replay() {}

    /**
     * Blocks until transactions of an earlier instance are settled: one that was about to commit may not miss here, as positions go with it.
     *
     * @param limit    offset of the first record not to be read, if the topic goes on there
     * @param stopping ends it early
     */
    static void of(LogReader reader, long limit, BooleanSupplier stopping, Consumer<Record> each) throws InterruptedException {
        long end = Math.min(limit, reader.endOffset(Isolation.READ_UNCOMMITTED));
        between(reader, reader.startOffset(), end, stopping, _ -> {}, each);
    }

    /** As {@link #of}, for a range of offsets. @param check sees each slice before its records are passed on */
    static void between(LogReader reader, long from, long end, BooleanSupplier stopping, Consumer<LogSlice> check, Consumer<Record> each)
            throws InterruptedException {
        long offset = from;
        while (offset < end && !stopping.getAsBoolean()) {
            if (!reader.awaitBeyond(offset, Isolation.READ_COMMITTED, LOOK_UP)) {
                continue;
            }
            LogSlice slice = reader.read(offset, SLICE_BYTES, Isolation.READ_COMMITTED);
            check.accept(slice);
            for (CommittedRecords records = CommittedRecords.asSent(slice); records.hasNext();) {
                Record record = records.next();
                if (record.offset() >= offset && record.offset() < end) {
                    each.accept(record);
                }
            }
            offset = slice.nextOffset();
        }
    }
}
