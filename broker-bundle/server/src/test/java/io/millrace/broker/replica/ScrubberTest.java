package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest {

    private static long rate(long configured) {
        String key = "log.scrub.bytes.per.second";
        return NodeSettings.of(Map.of(key, Long.toString(configured))).number(key);
    }

    @Test
    void itFindsABitThatFlippedAfterTheStartUnlessItsRateIsZero(@TempDir Path directory) throws Exception {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), new Uuid(1, 1), LogConfig.of(Map.of()), 0);
            for (int batch = 0; batch < 5; batch++) {
                MemoryRecords records =
                        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[400_000]));
                log.append(records, PartitionLog.Origin.CLIENT, 0, false);
            }
            new Scrubber(() -> List.of(log), () -> rate(Long.MAX_VALUE)).scrub();
            assertThat(log.replica().damagedFrom()).isEmpty();

            try (RandomAccessFile file = new RandomAccessFile(
                    directory.resolve("orders-0/" + "0".repeat(20) + ".log").toFile(), "rw")) {
                file.seek(1_400_000);
                file.write(1);
            }
            new Scrubber(() -> List.of(log), () -> rate(0)).scrub();
            assertThat(log.replica().damagedFrom()).isEmpty();
            new Scrubber(() -> List.of(log), () -> rate(Long.MAX_VALUE)).scrub();
            assertThat(log.replica().damagedFrom()).hasValue(3);
        }
    }
}
