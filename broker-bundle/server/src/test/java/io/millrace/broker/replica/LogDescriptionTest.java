package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDescriptionTest {

    private static final int EPOCH = 3;

    @Test
    void aLogWhoseRecordsHaveExpiredKeepsItsLastEpochAlsoAfterARestart(@TempDir Path directory) {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = open(store);
            SimpleRecord old = new SimpleRecord(1, new byte[1]);
            log.append(MemoryRecords.withRecords(Compression.NONE, old, old), Origin.CLIENT, EPOCH, false);
            store.applyRetention();
            assertIsEmptyAndHasTheEpoch(log);
        }
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            assertIsEmptyAndHasTheEpoch(open(store));
        }
    }

    @Test
    void aLogThatHasLostItsSegmentsDoesNotClaimTheirEpochs(@TempDir Path directory) throws IOException {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = open(store);
            SimpleRecord old = new SimpleRecord(1, new byte[1]);
            log.append(MemoryRecords.withRecords(Compression.NONE, old, old), Origin.CLIENT, EPOCH, false);
            log.deleteBefore(2);
            store.applyRetention();
            for (int epoch = EPOCH; epoch <= EPOCH + 1; epoch++) {
                log.append(MemoryRecords.withRecords(Compression.NONE, old), Origin.CLIENT, epoch, false);
            }
        }
        // As after a crash in the middle of a truncation to offset 0.
        Files.delete(directory.resolve("orders-0/00000000000000000002.log"));
        Files.createFile(directory.resolve("orders-0/00000000000000000000.log"));
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            assertIsEmptyAndHasTheEpoch(open(store));
        }
    }

    private static PartitionLog open(LogStore store) {
        return store.create(new TopicPartition("orders", 0), new Uuid(1, 1), LogConfig.of(Map.of()), 0);
    }

    private static void assertIsEmptyAndHasTheEpoch(PartitionLog log) {
        assertThat(log.startOffset()).isEqualTo(2);
        ReplicaLogInfo described = LogDescription.of(log, EPOCH + 1, 2);
        assertThat(described.endOffset()).isEqualTo(2);
        assertThat(described.epochs()).containsExactly(new ReplicaLogInfo.Epoch(EPOCH, 1));
    }
}
