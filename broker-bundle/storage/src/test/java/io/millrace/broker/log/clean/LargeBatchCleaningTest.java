package io.millrace.broker.log.clean;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class LargeBatchCleaningTest {

    private static final int BUFFER_BYTES = 1000;

    private static final Pace UNTHROTTLED = new Pace() {
        @Override
        public void read(long bytes) {}

        @Override
        public void written(long bytes) {}
    };

    @Test
    void theBatchesAfterOneThatExceedsTheBufferSurvive() throws IOException {
        MemoryLog log = new MemoryLog(
                "topic", new CompactionPolicy(true, 0, 0, Long.MAX_VALUE, 0, 1 << 20, 1 << 20, 4096, 1 << 20));
        log.append(Compression.NONE, new SimpleRecord(1, new byte[] {0}, new byte[4 * BUFFER_BYTES]));
        for (byte key = 1; key <= 5; key++) {
            log.append(Compression.NONE, new SimpleRecord(1, new byte[] {key}, new byte[BUFFER_BYTES / 2]));
        }
        log.roll();

        try (OffsetMap map = new OffsetMap(6, 1000, 0.9)) {
            new Cleaning(log, DirtyRange.of(log, -1, 2), 2, map, new SegmentBatches(BUFFER_BYTES), UNTHROTTLED).run();
        }

        List<Long> offsets = new ArrayList<>();
        log.segments().forEach(segment -> segment.batches().records().forEach(record -> offsets.add(record.offset())));
        assertThat(offsets).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    }
}
