package io.millrace.broker.log.clean;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cleaning whose segments retention deletes is abandoned; the log must not be reported as uncleanable. */
class RetentionDuringCleaningTest {

    private final MemoryLog log = new MemoryLog(
            "topic", new CompactionPolicy(true, 0, 0, Long.MAX_VALUE, 0, 1 << 20, 1 << 20, 4096, 1 << 20));
    private final KafkaStorageException readFailure = new KafkaStorageException("the file is closed");
    private DirtyRange range;

    @BeforeEach
    void chooseRange() {
        log.append(Compression.NONE, new SimpleRecord(1, new byte[1], new byte[1]));
        log.roll();
        range = DirtyRange.of(log, -1, 2);
    }

    @Test
    void theRangeIsDeletedBeforeTheCleaningBegins() {
        log.dropFirst();
        assertThatThrownBy(() -> clean(() -> {})).isInstanceOf(LogChanged.class);
    }

    @Test
    void aSegmentIsDeletedWhileItIsRead() {
        assertThatThrownBy(() -> clean(() -> {
                    log.dropFirst();
                    throw readFailure;
                }))
                .isInstanceOf(LogChanged.class);
    }

    @Test
    void aFailureWithoutADeletionIsReported() {
        assertThatThrownBy(() -> clean(() -> {
                    throw readFailure;
                }))
                .isSameAs(readFailure);
    }

    private void clean(Runnable onRead) throws IOException {
        Pace pace = new Pace() {
            @Override
            public void read(long bytes) {
                onRead.run();
            }

            @Override
            public void written(long bytes) {}
        };
        try (OffsetMap map = new OffsetMap(6, 1000, 0.9)) {
            new Cleaning(log, range, 2, map, new SegmentBatches(1000), pace).run();
        }
    }
}
