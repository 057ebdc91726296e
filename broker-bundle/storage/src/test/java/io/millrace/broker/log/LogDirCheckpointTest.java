package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What nobody waits for, in many logs. */
@Timeout(60)
class LogDirCheckpointTest {

    private static final int LOGS = 90;
    private static final int FEW = 20;
    private static final int MOST_WRITTEN = 50;
    private static final long JOURNAL_BYTES = 1024 * 1024;
    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    private Path folder;
    private Path logFolder;
    private final ManualCommits threads = new ManualCommits();
    private LogStore store;
    private List<SegmentedLog> logs;
    private LogDirCheckpoint checkpoint;

    @BeforeEach
    void open() {
        logFolder = folder.resolve("logs");
        store = open(logFolder, JOURNAL_BYTES);
        create(LOGS);
        // The first commit syncs each log and requests the journal's file.
        appendToAll("first");
        runCheckpoint();
        threads.awaitExecutors();
    }

    private LogStore open(Path directory, long journalBytes) {
        return LogStore.open(LogDirs.of(directory), new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER, 0, journalBytes), Clock.systemUTC(), threads);
    }

    /** Commits when the checkpoint waits, which is after it has requested all logs. */
    private void runCheckpoint() {
        FutureTask<Void> run = new FutureTask<>(checkpoint::run, null);
        Thread thread = Thread.ofPlatform().daemon().start(run);
        while (!run.isDone() && !Thread.currentThread().isInterrupted()) {
            if (LockSupport.getBlocker(thread) != null) {
                logs.getFirst().dir().groupCommit().runPending();
            }
            Thread.yield();
        }
        assertThat(run).succeedsWithin(Duration.ZERO);
    }

    private void create(int count) {
        List<TopicPartition> partitions = IntStream.range(0, count).mapToObj(i -> new TopicPartition("orders", i)).toList();
        logs = store.create(partitions, new Uuid(7, 9), LogConfig.of(Map.of())).stream().map(SegmentedLog.class::cast).toList();
        checkpoint = logs.getFirst().dir().checkpoint();
    }

    private void appendToAll(String value) {
        appendToAll(value, 0);
    }

    private void appendToAll(String value, int leaderEpoch) {
        logs.forEach(log -> log.append(LogFixture.plain(Compression.NONE, value), Origin.CLIENT, leaderEpoch, false));
    }

    private long count(Predicate<SegmentedLog> which) {
        return logs.stream().filter(which).count();
    }

    private static boolean isDurable(SegmentedLog log) {
        return log.flush().durableOffset() == log.endOffset();
    }

    private static boolean isSynced(SegmentedLog log) {
        return log.flush().syncedOffset() == log.endOffset();
    }

    private static boolean isCovered(SegmentedLog log) {
        return log.checkpoint().recoveryPoint() == log.endOffset();
    }

    @Test
    void manyLogsAreDurableWithoutSyncingTheirFilesWhichFollowSomeAtATime() {
        assertThat(logs).allMatch(LogDirCheckpointTest::isDurable);
        for (int i = 0; i < 3; i++) {
            appendToAll("again");
            runCheckpoint();
            assertThat(logs).allMatch(LogDirCheckpointTest::isDurable).noneMatch(LogDirCheckpointTest::isSynced).noneMatch(LogDirCheckpointTest::isCovered);
        }
        for (int synced = FEW; synced < LOGS + FEW; synced += FEW) {
            runCheckpoint();
            assertThat(count(LogDirCheckpointTest::isSynced)).isEqualTo(Math.min(synced, LOGS));
            assertThat(count(LogDirCheckpointTest::isCovered)).isEqualTo(Math.min(synced, LOGS));
        }
        assertThat(logs).allMatch(LogDirCheckpointTest::isSynced).allMatch(LogDirCheckpointTest::isCovered);
        store.close();
    }

    @Test
    void whatStandsBesideManyLogsIsWrittenSomeAtATime() {
        appendToAll("again", 4);
        logs.forEach(log -> log.flush().sync());
        runCheckpoint();
        assertThat(count(LogDirCheckpointTest::isCovered)).isEqualTo(MOST_WRITTEN);
        runCheckpoint();
        assertThat(logs).allMatch(LogDirCheckpointTest::isCovered);
        store.close();
    }

    @Test
    void aFewLogsAndOneThatGotMuchAreSynced() {
        appendToAll("small");
        SegmentedLog large = logs.get(7);
        large.append(LogFixture.plain(Compression.NONE, "large ".repeat(FlushPlan.FEW_BYTES)), Origin.CLIENT, 0, false);
        runCheckpoint();
        assertThat(logs).filteredOn(LogDirCheckpointTest::isCovered).containsExactly(large);
        while (count(LogDirCheckpointTest::isSynced) < LOGS) {
            runCheckpoint();
        }
        List<SegmentedLog> few = logs.subList(0, FEW);
        few.forEach(log -> log.append(LogFixture.plain(Compression.NONE, "few"), Origin.CLIENT, 0, false));
        runCheckpoint();
        assertThat(few).allMatch(LogDirCheckpointTest::isCovered);
        store.close();
    }

    @Test
    void aDeletedLogKeepsNobodyWaiting() {
        appendToAll("again");
        store.delete(logs.get(3).topicPartition());
        runCheckpoint();
        assertThat(logs).filteredOn(SegmentedLog::isOnline).hasSize(LOGS - 1).allMatch(LogDirCheckpointTest::isDurable);
        store.close();
    }

    @Test
    void whatOnlyTheJournalHasIsThereAfterACrash() throws Exception {
        appendToAll("again", 4);
        runCheckpoint();
        assertThat(logs).allMatch(LogDirCheckpointTest::isDurable).noneMatch(LogDirCheckpointTest::isSynced);
        long[] ends = logs.stream().mapToLong(SegmentedLog::endOffset).toArray();
        Path crashed = folder.resolve("crashed");
        LogFixture.copy(logFolder, crashed);
        for (SegmentedLog log : logs) {
            Path own = crashed.resolve(log.topicPartition().toString()).resolve("00000000000000000000.log");
            try (var file = FileChannel.open(own, StandardOpenOption.WRITE)) {
                // The last batch is torn.
                file.truncate(file.size() - 1);
            }
        }
        store.close();
        store = open(crashed, JOURNAL_BYTES);
        create(LOGS);
        assertThat(logs.stream().mapToLong(SegmentedLog::endOffset)).containsExactly(LongStream.of(ends).boxed().toArray(Long[]::new));
        assertThat(logs).allMatch(log -> log.leaderEpoch() == 4);
        assertThat(logs).allSatisfy(log -> assertThat(LogFixture.values(log).lastEntry().getValue()).isEqualTo("again"));
        store.close();
    }

    @Test
    void withoutAJournalEachLogIsSynced() {
        store.close();
        store = open(folder.resolve("others"), 0);
        create(LOGS);
        appendToAll("again");
        runCheckpoint();
        assertThat(logs).allMatch(LogDirCheckpointTest::isSynced);
        store.close();
    }
}
