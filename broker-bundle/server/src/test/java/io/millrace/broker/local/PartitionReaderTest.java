package io.millrace.broker.local;

import static io.millrace.api.log.LogReader.Isolation.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kafka's consumer rejects a batch whose CRC is wrong, and so must a reader in the broker's process. */
class PartitionReaderTest {

    private static final int BATCH_BYTES = batch().sizeInBytes();

    private static MemoryRecords batch() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[] {42}));
    }

    /** All but the leader epoch, which the format does not protect. */
    static IntStream positions() {
        return IntStream.concat(IntStream.range(0, 12), IntStream.range(16, BATCH_BYTES));
    }

    @ParameterizedTest
    @MethodSource("positions")
    void aBitThatFlipsAfterTheAppendFailsTheReadAndMarksTheLog(int position, @TempDir Path directory) throws Exception {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), new Uuid(1, 1), LogConfig.of(Map.of()), 0);
            for (int offset = 0; offset < 3; offset++) {
                log.append(batch(), PartitionLog.Origin.CLIENT, 0, true);
            }
            log.awaitDurable(3);
            LogReader reader = new PartitionReader(log);
            assertThat(reader.read(0, 1024, READ_COMMITTED).nextOffset()).isEqualTo(3);

            try (RandomAccessFile file = new RandomAccessFile(
                    directory.resolve("orders-0/00000000000000000000.log").toFile(), "rw")) {
                file.seek(BATCH_BYTES + position);
                int before = file.read();
                file.seek(BATCH_BYTES + position);
                file.write(before ^ 1);
            }

            LogSlice intact = reader.read(0, 1024, READ_COMMITTED);
            assertThat(intact.nextOffset()).isOne();
            assertThat(intact.batches().remaining()).isEqualTo(BATCH_BYTES);
            assertThatThrownBy(() -> reader.read(1, 1024, READ_COMMITTED)).isInstanceOf(UncheckedIOException.class);
            assertThat(log.replica().damagedFrom()).hasValue(1);
        }
    }
}
