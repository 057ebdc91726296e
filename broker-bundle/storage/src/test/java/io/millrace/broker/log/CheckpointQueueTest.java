package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Counts the logs that a checkpoint visits. */
@Timeout(60)
class CheckpointQueueTest {

    private static final int LOGS = 30;
    private static final int COMPLETED_PER_ROUND = 20;
    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    private Path directory;

    private LogStore store;
    private List<SegmentedLog> logs;
    private LogDir dir;

    @BeforeEach
    void writeToAllLogs() {
        store = LogStore.open(directory, new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER, 0, 0), Clock.systemUTC());
        List<TopicPartition> partitions = IntStream.range(0, LOGS)
                .mapToObj(index -> new TopicPartition("orders", index))
                .toList();
        logs = store.create(partitions, new Uuid(7, 9), LogConfig.of(Map.of())).stream()
                .map(SegmentedLog.class::cast)
                .toList();
        dir = logs.getFirst().dir();
        logs.forEach(CheckpointQueueTest::append);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static void append(SegmentedLog log) {
        log.append(LogFixture.plain(Compression.NONE, "value"), Origin.CLIENT, 0, false);
    }

    private void runCheckpoints(int count) {
        for (int i = 0; i < count; i++) {
            dir.checkpoint().run();
        }
    }

    private List<SegmentedLog> nextRound() {
        List<SegmentedLog> due = dir.checkpointQueue().nextRound(LOGS, LOGS);
        due.forEach(dir.checkpointQueue()::visited);
        return due;
    }

    private List<SegmentedLog> complete() {
        return logs.stream().filter(log -> log.checkpoint().isComplete()).toList();
    }

    @Test
    void idleLogsAreCompletedSomeAtATimeAndThenNeverVisited() {
        runCheckpoints(CheckpointQueue.IDLE_ROUNDS - 1);
        assertThat(nextRound()).isEmpty();
        assertThat(complete()).isEmpty();
        runCheckpoints(1);
        assertThat(complete()).hasSize(COMPLETED_PER_ROUND);
        runCheckpoints(1);
        assertThat(complete()).hasSize(LOGS);
        assertThat(nextRound()).isEmpty();
    }

    @Test
    void aBusyLogIsVisitedAloneAndDelaysNoOther() {
        SegmentedLog busy = logs.getFirst();
        for (int i = 0; i < CheckpointQueue.IDLE_ROUNDS + 2; i++) {
            append(busy);
            runCheckpoints(1);
        }
        assertThat(complete()).hasSize(LOGS - 1).doesNotContain(busy);
        assertThat(nextRound()).containsExactly(busy);
    }

    @Test
    void everyKindOfChangeBringsAnIdleLogBack() throws IOException {
        runCheckpoints(CheckpointQueue.IDLE_ROUNDS + 2);
        assertThat(dir.checkpointQueue().takeHasChanges()).isTrue();
        assertThat(dir.checkpointQueue().takeHasChanges()).isFalse();

        append(logs.get(1));
        logs.get(2).truncateTo(0);
        logs.get(3).follow(1);
        logs.get(4).localTier().rollAfter(0, 0);
        store.delete(logs.get(5).topicPartition());
        assertThat(nextRound()).containsExactlyElementsOf(logs.subList(1, 5));
        assertThat(dir.checkpointQueue().takeHasChanges()).isTrue();
    }
}
