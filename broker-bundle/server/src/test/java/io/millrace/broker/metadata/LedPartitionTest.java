package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A record is written in one leader epoch, and its durability is awaited after the node has followed and leads again.
 */
@Timeout(30)
class LedPartitionTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final SimpleRecord RECORD = new SimpleRecord(1, new byte[1]);

    @TempDir
    private Path directory;

    private LogStore store;
    private PartitionLog log;
    private LedPartition former;

    @BeforeEach
    void writeAndFollow() {
        store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
        store.create(List.of(ORDERS), Uuid.randomUuid(), LogConfig.defaults());
        log = store.log(ORDERS).orElseThrow();
        former = new LedPartition(log, 1);
        log.lead(1);
        log.append(MemoryRecords.withRecords(Compression.NONE, RECORD), Origin.CLIENT, 1, true);
        log.follow(0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theRecordIsDurableIfTheIntermediateLeaderKeptIt() {
        log.lead(3, null, Long.MAX_VALUE);

        assertThatCode(() -> former.awaitDurable(1)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theRecordIsNotDurableIfARecordOfAnotherEpochHasItsOffset(int epoch) {
        log.truncateTo(0);
        log.appendAsReplica(MemoryRecords.withRecords(0, Compression.NONE, epoch, RECORD), true);
        log.lead(3, null, Long.MAX_VALUE);

        assertThatThrownBy(() -> former.awaitDurable(1)).isInstanceOf(NotLeaderOrFollowerException.class);
    }
}
