package io.millrace.sql.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.sql.catalog.Cancellation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class PartitionReaderTest {

    @Test
    void onlyAScanOutwaitsALongOutageOfTheRemoteStore() {
        assertThatThrownBy(() -> new PartitionReader(new LateRecord(), 0).next(1, new Cancellation()))
                .hasMessageContaining("the remote store does not deliver");

        PartitionReader scan = new PartitionReader(new LateRecord(), 0).waitingForStore();
        assertThat(scan.next(1, new Cancellation()).timestamp()).isEqualTo(7);
    }

    /** Has one record, which only the hundredth read returns. */
    private static final class LateRecord implements LogReader {
        private int reads;

        @Override
        public long startOffset() {
            return 0;
        }

        @Override
        public long endOffset(Isolation isolation) {
            return 1;
        }

        @Override
        public LogSlice read(long offset, int maxBytes, Isolation isolation) {
            MemoryRecords record = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(7, new byte[1]));
            return ++reads < 100
                    ? new LogSlice(ByteBuffer.allocate(0), 0, 1, List.of())
                    : new LogSlice(record.buffer(), 1, 1, List.of());
        }

        @Override
        public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) {
            return true;
        }
    }
}
