package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.ID;
import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery point of 0 means an empty log only if the log was closed. */
class MissingPartitionDirectoryTest {

    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    private Path directory;

    @TempDir
    private Path crashed;

    @Test
    void acknowledgedRecordsAboveARecoveryPointOfZeroAreReported() throws Exception {
        try (LogStore store = open(directory)) {
            appendAndCrash(createAndCheckpoint(store, PARTITION, ID));
        }

        assertThat(reportedWithoutTheDirectory(crashed)).containsExactly(PARTITION);
    }

    @Test
    void aPartitionThatWasCreatedWhileAnotherWasDeletedIsReported() throws Exception {
        try (LogStore store = open(directory)) {
            TopicPartition other = new TopicPartition("other", 0);
            createAndCheckpoint(store, other, new Uuid(1, 2));
            store.delete(other);
            appendAndCrash(createAndCheckpoint(store, PARTITION, ID));
        }

        assertThat(reportedWithoutTheDirectory(crashed)).containsExactly(PARTITION);
    }

    @Test
    void anEmptyLogThatWasClosedHasLostNothing() throws Exception {
        try (LogStore store = open(directory)) {
            createAndCheckpoint(store, PARTITION, ID);
        }

        assertThat(reportedWithoutTheDirectory(directory)).isEmpty();
    }

    @Test
    void aPartitionThatWasDeletedBeforeACrashCanBeCreatedAgain() throws Exception {
        try (LogStore store = open(directory)) {
            createAndCheckpoint(store, PARTITION, ID);
            store.delete(PARTITION);
            LogFixture.copy(directory, crashed);
        }

        try (LogStore store = open(crashed)) {
            createAndCheckpoint(store, PARTITION, new Uuid(1, 2));
            assertThat(store.incompleteLogs()).isEmpty();
        }
    }

    private static LogStore open(Path logs) {
        return LogStore.open(logs, new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER), Clock.systemUTC());
    }

    private static SegmentedLog createAndCheckpoint(LogStore store, TopicPartition partition, Uuid topicId) {
        SegmentedLog log = (SegmentedLog) store.create(partition, topicId, LogFixture.config(), 0);
        log.dir().checkpoint().run();
        return log;
    }

    private void appendAndCrash(PartitionLog log) throws Exception {
        log.append(LogFixture.plain(Compression.NONE, "payment"), Origin.CLIENT, 0, true);
        log.awaitDurable(log.endOffset());
        LogFixture.copy(directory, crashed);
    }

    private static List<TopicPartition> reportedWithoutTheDirectory(Path logs) throws IOException {
        LogFixture.delete(LogFixture.logFolder(logs));
        try (LogStore store = open(logs)) {
            store.reopen(List.of(PARTITION), ID, LogFixture.config());
            return store.incompleteLogs();
        }
    }
}
