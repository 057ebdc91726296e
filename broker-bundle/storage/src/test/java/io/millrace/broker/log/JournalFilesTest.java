package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store does when something else touches the journal's files or wants their names. */
class JournalFilesTest {

    private static final Duration NEVER = Duration.ofDays(1);
    private static final LogStoreConfig CONFIG = new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER);
    private static final int BLOCK = 4096;

    @TempDir
    private Path directory;

    private ManualCommits threads;

    private LogStore open() {
        threads = new ManualCommits();
        return LogStore.open(LogDirs.of(directory), CONFIG, Clock.systemUTC(), threads);
    }

    /** The first commit syncs the segment. The other three are the journal's frames 1 to 3. */
    private void produce(LogStore store) {
        SegmentedLog log = (SegmentedLog) store.create(LogFixture.PARTITION, LogFixture.ID, LogConfig.defaults(), 0);
        for (int i = 0; i < 4; i++) {
            log.append(Batches.of("payment"), Origin.CLIENT, 0, true);
            log.requestDurable();
            log.dir().groupCommit().runPending();
            threads.awaitExecutors();
        }
        assertThat(log.flush().durableOffset() - log.flush().syncedOffset())
                .as("journaled records")
                .isEqualTo(3);
    }

    /** Returns the journal's file. */
    private Path produceAndCrash() {
        LogStore store = open();
        produce(store);
        store.logs().forEach(log -> ((SegmentedLog) log).abandon());
        store.dirSet().release();
        return directory.resolve("journal-10000000001");
    }

    private List<String> findingsOfNextStart() {
        try (LogStore store = open()) {
            return store.troubles().stream().map(LogTrouble::reason).toList();
        }
    }

    private static void damageFrame(Path file, int frame) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[frame * BLOCK + 20] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void aDeletedFileIsReportedUntilTheOperatorClearsIt() throws IOException {
        Path file = produceAndCrash();
        Files.delete(file);

        assertThat(findingsOfNextStart()).singleElement().asString().startsWith(file + " is missing");
        Path flag = directory.resolve("journal.incomplete");
        assertThat(findingsOfNextStart()).singleElement().asString().contains("delete " + flag);
        try (LogStore store = open()) {
            Files.delete(flag);
            assertThat(store.troubles()).isEmpty();
        }
        assertThat(findingsOfNextStart()).isEmpty();
    }

    @Test
    void aFileThatIsRemovedWhileInUseIsReplacedBySyncs() throws IOException {
        try (LogStore store = open()) {
            produce(store);
            SegmentedLog log = (SegmentedLog) store.log(LogFixture.PARTITION).orElseThrow();
            log.dir().groupCommit().checkJournal();
            assertThat(store.failedJournals()).isZero();
            Path file = directory.resolve("journal-10000000001");
            Files.delete(file);

            log.dir().groupCommit().checkJournal();
            threads.awaitExecutors();

            assertThat(log.flush().syncedOffset()).isEqualTo(4);
            log.append(Batches.of("later"), Origin.CLIENT, 0, true);
            log.requestDurable();
            log.dir().groupCommit().runPending();
            assertThat(log.flush().syncedOffset()).isEqualTo(5);
            assertThat(store.failedJournals()).isOne();
            assertThat(store.troubles())
                    .singleElement()
                    .satisfies(trouble -> assertThat(trouble.reason()).startsWith(file + " was removed while in use"));
        }
        assertThat(findingsOfNextStart()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, BLOCK, 2 * BLOCK + 1})
    void aTruncatedFileIsReported(int size) throws IOException {
        Path file = produceAndCrash();
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), size));

        assertThat(findingsOfNextStart()).singleElement().asString().startsWith(file + " is damaged");
    }

    /** The controller then lets none of them lead before it has caught up with an intact replica. */
    @Test
    void allLogsCountAsLostAtTheStartThatMissesAFile() throws IOException {
        Files.delete(produceAndCrash());

        try (LogStore store = open()) {
            assertThat(store.lostPartitions()).containsExactly(LogFixture.PARTITION);
        }
        try (LogStore store = open()) {
            assertThat(store.lostPartitions()).isEmpty();
        }
    }

    @Test
    void aStartThatCannotRecordTheLossLeavesItForTheNext() throws IOException {
        Files.delete(produceAndCrash());
        LossListener failing = lost -> {
            throw new IllegalStateException(lost.toString());
        };

        assertThatThrownBy(() -> LogStore.open(LogDirs.of(directory), CONFIG, Clock.systemUTC(), failing))
                .hasMessage("[" + LogFixture.PARTITION + "]");

        try (LogStore store = open()) {
            assertThat(store.lostPartitions()).containsExactly(LogFixture.PARTITION);
        }
    }

    @Test
    void aZeroedFileIsReported() throws IOException {
        Path file = produceAndCrash();
        Files.write(file, new byte[(int) Files.size(file)]);

        assertThat(findingsOfNextStart()).singleElement().asString().startsWith(file + " is damaged");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDamagedCommitBeforeTheLastIsReported(int frame) throws IOException {
        Path file = produceAndCrash();
        damageFrame(file, frame);

        assertThat(findingsOfNextStart()).singleElement().asString().startsWith(file + " is damaged");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aFrameThatACrashCanTearIsNotReported(int frame) throws IOException {
        damageFrame(produceAndCrash(), frame);

        assertThat(findingsOfNextStart()).isEmpty();
    }

    /** An earlier release replays and deletes the journal, but leaves its marker. */
    @Test
    void aMarkerMeansNothingAfterACleanShutdown() throws IOException {
        try (LogStore store = open()) {
            produce(store);
        }
        Path marker = Files.createFile(directory.resolve(".journal-10000000001.expected"));

        assertThat(findingsOfNextStart()).isEmpty();
        assertThat(marker).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal", ".journal", "journal-10000000001", ".journal-10000000001.expected"})
    void aTopicMayBeNamedLikeTheJournal(String topic) {
        List<TopicPartition> partitions = IntStream.range(0, 3)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
        try (LogStore store = open()) {
            produce(store);
            store.create(partitions, new Uuid(3, 4), LogConfig.defaults());
        }
        try (LogStore store = open()) {
            produce(store);
            assertThat(store.logs()).extracting(PartitionLog::topicPartition).containsAll(partitions);
        }
    }
}
