package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.ID;
import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Files;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A recovery point of 0 means an empty log only if the log was closed. */
class LossAboveRecoveryPointTest {

    private static final Duration NEVER = Duration.ofDays(1);
    private static final LogConfig CONFIG = LogConfig.of(Map.of());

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

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void filesThatAreRemovedWhileInUseAreReportedAfterAStop(boolean wholeDirectory, boolean checkpoints)
            throws Exception {
        try (LogStore store = open(directory)) {
            appendUntilJournaled(createAndCheckpoint(store, new TopicPartition("other", 0), new Uuid(1, 2)));
            SegmentedLog log = createAndCheckpoint(store, PARTITION, ID);
            appendUntilJournaled(log);
            if (wholeDirectory) {
                LogFixture.delete(log.folder());
            } else {
                Files.delete(log.files().segments().active().logFile());
            }
            if (checkpoints) {
                log.dir().checkpoint().run();
                assertThat(log.availability().reason().orElse("online")).contains("has lost its active segment");
            }
        }

        assertThat(reported(directory)).containsExactly(PARTITION);
    }

    private static LogStore open(Path logs) {
        return LogStore.open(logs, new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER), Clock.systemUTC());
    }

    private static SegmentedLog createAndCheckpoint(LogStore store, TopicPartition partition, Uuid topicId) {
        SegmentedLog log = (SegmentedLog) store.create(partition, topicId, CONFIG, 0);
        log.dir().checkpoint().run();
        return log;
    }

    /** The journal's first file is created in the background. */
    private static void appendUntilJournaled(SegmentedLog log) throws Exception {
        do {
            log.append(LogFixture.plain(Compression.NONE, "payment"), Origin.CLIENT, 0, true);
            log.awaitDurable(log.endOffset());
        } while (log.flush().syncedOffset() == log.endOffset());
    }

    private void appendAndCrash(SegmentedLog log) throws Exception {
        appendUntilJournaled(log);
        LogFixture.copy(directory, crashed);
    }

    private static List<TopicPartition> reportedWithoutTheDirectory(Path logs) throws IOException {
        LogFixture.delete(LogFixture.logFolder(logs));
        return reported(logs);
    }

    private static List<TopicPartition> reported(Path logs) {
        try (LogStore store = open(logs)) {
            store.reopen(List.of(PARTITION), ID, CONFIG);
            return store.incompleteLogs();
        }
    }
}
