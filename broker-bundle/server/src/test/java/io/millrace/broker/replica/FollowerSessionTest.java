package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader has copied its log from log start offset 10. The first leader epoch that it has seen is 2, at offset 20. */
class FollowerSessionTest {

    @TempDir
    private Path directory;

    private LogStore store;
    private PartitionLog log;

    @BeforeEach
    void open() {
        store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
        log = store.create(
                new TopicPartition("table", 0),
                new Uuid(1, 1),
                LogConfig.of(Map.of("cleanup.policy", "compact,delete")),
                0);
        log.restartAt(10);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void anEarlierEpochEndsAtTheLogStartIfCompactionHidesItsEnd() {
        copy(20, 2);
        assertThat(FollowerSession.diverging(log, new FetchPosition(3, 15, 1))).isEqualTo(new EpochEnd(1, 10));
        assertThat(FollowerSession.diverging(log, new FetchPosition(3, 10, 1))).isNull();
        assertThat(FollowerSession.diverging(log, new FetchPosition(3, 21, 2))).isNull();
    }

    @Test
    void aFollowerKeepsRecordsThatTheLeaderHasWithoutKnowingTheirEpoch() {
        copy(14, RecordBatch.NO_PARTITION_LEADER_EPOCH);
        copy(20, 2);
        assertThat(FollowerSession.diverging(log, new FetchPosition(3, 15, 1))).isNull();
    }

    private void copy(long offset, int leaderEpoch) {
        SimpleRecord record = new SimpleRecord(1, new byte[1], new byte[1]);
        log.appendAsReplica(MemoryRecords.withRecords(offset, Compression.NONE, leaderEpoch, record), false);
    }
}
