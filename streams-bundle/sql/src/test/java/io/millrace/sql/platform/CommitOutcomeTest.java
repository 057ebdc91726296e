package io.millrace.sql.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitOutcomeTest {

    private static final long PRODUCER = 7;
    private static final long STORED = 5;

    /** A log in which compaction has left one transactional record. */
    private record OneRecord(boolean ended, boolean aborted) implements LogReader {
        @Override
        public long startOffset() {
            return 0;
        }

        @Override
        public long endOffset(Isolation isolation) {
            return ended || isolation == Isolation.READ_UNCOMMITTED ? STORED + 1 : STORED;
        }

        @Override
        public LogSlice read(long offset, int maxBytes, Isolation isolation) {
            MemoryRecords records = MemoryRecords.withTransactionalRecords(
                    STORED, Compression.NONE, PRODUCER, (short) 0, 0, 0, new SimpleRecord(new byte[1]));
            return new LogSlice(
                    records.buffer(),
                    STORED + 1,
                    endOffset(isolation),
                    aborted && isolation == Isolation.READ_COMMITTED
                            ? List.of(new LogSlice.AbortedTransaction(PRODUCER, STORED))
                            : List.of());
        }

        @Override
        public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) {
            return endOffset(isolation) > offset;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5, true, false, COMMITTED",
        "5, true, true, ABORTED",
        "5, false, false, UNKNOWN",
        "4, true, false, UNKNOWN",
        "4, true, true, UNKNOWN"
    })
    void onlyARecordThatIsStillThereAndHasItsMarkerDecides(
            long offset, boolean ended, boolean aborted, CommitOutcome expected) {
        assertThat(CommitOutcome.read(new OneRecord(ended, aborted), offset, Duration.ZERO))
                .isEqualTo(expected);
    }
}
