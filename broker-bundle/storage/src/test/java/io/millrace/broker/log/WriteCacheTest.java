package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Suite.SEEDED)
class WriteCacheTest {

    @TempDir
    private Path directory;

    private LogStore store;

    @BeforeEach
    void open() {
        Duration never = Duration.ofDays(1);
        store = LogStore.open(directory, new LogStoreConfig(Map.of(), never, never, never), Clock.systemUTC());
    }

    @AfterEach
    void close() {
        store.close();
    }

    private SegmentedLog cached(String topic) {
        return (SegmentedLog) store.create(
                new TopicPartition(topic, 0), Uuid.randomUuid(), LogConfig.of(Map.of("write.caching", "true")), 0);
    }

    @Test
    void aLeaderAcknowledgesRecordsFromThePageCacheAndAMarkerFromDisk() throws Exception {
        SegmentedLog log = cached("orders");
        log.append(Batches.of("a", "b"), Origin.CLIENT, 0, true);
        log.awaitDurable(2);
        assertThat(log.flush().durableOffset()).isZero();

        log.append(Batches.marker(7, ControlRecordType.ABORT), Origin.COORDINATOR, 0, true);
        assertThat(log.storedOffset()).isEqualTo(2);
        assertThat(log.whenDurable(2, () -> {})).isFalse();
        log.awaitDurable(3);
        assertThat(log.flush().durableOffset()).isEqualTo(3);

        log.append(Batches.of("c"), Origin.CLIENT, 0, true);
        assertThat(log.whenDurable(4, () -> {})).isFalse();
        assertThat(log.storedOffset()).isEqualTo(4);
        assertThat(log.flush().durableOffset()).isEqualTo(3);
    }

    @Test
    void aFollowerReportsAMarkerOnlyFromDisk() {
        SegmentedLog log = cached("orders");
        MemoryRecords marker = Batches.marker(7, ControlRecordType.COMMIT);
        marker.batches().forEach(batch -> batch.setPartitionLeaderEpoch(0));

        log.appendAsReplica(marker, true);
        assertThat(log.storedOffset()).isZero();

        log.requestDurable();
        log.commits().awaitRequested(1);
        assertThat(log.storedOffset()).isOne();
    }

    @Test
    void theCoordinatorsDecisionsAreNeverCached() throws Exception {
        SegmentedLog log = cached(Topic.TRANSACTION_STATE_TOPIC_NAME);

        log.append(Batches.of("prepare commit"), Origin.COORDINATOR, 0, true);
        log.awaitDurable(1);

        assertThat(log.flush().durableOffset()).isOne();
    }

    @Test
    void theStoredOffsetPassesNoUnsyncedMarkerAndFallsOnlyByTruncation() {
        Random random = new Random(Seed.get());
        WriteCache cache = new WriteCache();
        TreeSet<Long> markers = new TreeSet<>();
        long end = 0;
        long durable = 0;
        long stored = 0;
        for (int step = 0; step < 20_000; step++) {
            int action = random.nextInt(20);
            if (action == 0) {
                end -= random.nextLong(Math.min(end, 8) + 1);
                markers.tailSet(end).clear();
                durable = end;
                stored = 0;
            } else if (action < 5) {
                cache.beforeSyncedAppend(end, durable);
                markers.add(end++);
                assertThat(cache.storedOffset(end, durable)).isBetween(stored, end - 1);
                cache.afterSyncedAppend(end);
            } else if (action < 10) {
                durable += random.nextLong(end - durable + 1);
            } else {
                end++;
            }
            Long unsynced = markers.ceiling(durable);
            assertThat(cache.storedOffset(end, durable)).isBetween(stored, unsynced == null ? end : unsynced);
            assertThat(cache.storedOffset(end, end)).isEqualTo(end);
            stored = cache.storedOffset(end, durable);
        }
    }
}
