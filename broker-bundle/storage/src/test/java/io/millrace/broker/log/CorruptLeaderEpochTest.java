package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.ID;
import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.follow.ReplicaStorage.Verified;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bit flips in a batch's leader epoch, which no CRC covers. Each batch has one record, and each epoch ten. */
class CorruptLeaderEpochTest {

    private static final int END = 30;
    private static final int FIRST_EPOCH = 4;
    private static final int LAST_EPOCH = epochOf(END - 1);
    /** In a batch, after the base offset and the length. */
    private static final int EPOCH_POSITION = 12;

    @TempDir
    private Path directory;

    @BeforeEach
    void write() throws Exception {
        try (LogStore store = LogFixture.open(directory.resolve("clean"))) {
            SegmentedLog log = (SegmentedLog) store.create(PARTITION, ID, LogFixture.config(), 0);
            copyFromLeader(log);
            log.flush().sync();
            log.dir().checkpoint().run();
            log.dir().checkpoint().write(Map.of());
            LogFixture.copy(directory.resolve("clean"), directory.resolve("crashed"));
        }
        // The start after the crash then replays every batch.
        for (Path snapshot : files("crashed", ".snapshot")) {
            Files.delete(snapshot);
        }
    }

    @ParameterizedTest(name = "{0}: offset {1}, bit {2}")
    @CsvSource({
        "clean, 15, 31",
        "clean, 15, 30",
        "clean, 15, 0",
        "clean, 15, 1",
        "clean, 0, 2",
        "clean, 9, 0",
        "clean, 10, 0",
        "clean, 29, 30",
        "clean, 29, 2",
        "crashed, 15, 31",
        "crashed, 15, 30",
        "crashed, 0, 3",
        "crashed, 10, 0",
        "crashed, 20, 0",
        "crashed, 28, 30",
        "crashed, 29, 31"
    })
    void theReplicaIsFoundDamagedAndRepaired(String left, long offset, int bit) throws IOException {
        flip(left, offset, bit);

        try (LogStore store = LogFixture.open(directory.resolve(left))) {
            PartitionLog log = store.log(PARTITION).orElseThrow();
            assertThat(log.leaderEpoch()).isEqualTo(LAST_EPOCH);
            scrub(log);
            assertThat(log.replica().damagedFrom()).hasValue(offset);

            log.follow(END);
            log.replica().truncateDamage();
            copyFromLeader(log);
            scrub(log);

            assertThat(log.replica().damagedFrom()).isEmpty();
            assertThat(storedEpochs(log))
                    .isEqualTo(LongStream.range(0, END)
                            .mapToObj(CorruptLeaderEpochTest::epochOf)
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"clean", "crashed"})
    void aLogWithoutItsLeaderEpochCheckpointIsNotDamaged(String left) throws IOException {
        Files.delete(files(left, "leader-epoch-checkpoint").getFirst());

        try (LogStore store = LogFixture.open(directory.resolve(left))) {
            PartitionLog log = store.log(PARTITION).orElseThrow();
            log.lead(LAST_EPOCH + 1);
            scrub(log);

            assertThat(log.replica().damagedFrom()).isEmpty();
        }
    }

    @Test
    void aReplayRestoresEveryEpochAtItsOffset() throws IOException {
        Files.delete(files("crashed", "leader-epoch-checkpoint").getFirst());

        try (LogStore store = LogFixture.open(directory.resolve("crashed"))) {
            PartitionLog log = store.log(PARTITION).orElseThrow();

            assertThat(LongStream.range(0, END).mapToObj(log::epochAt).toList()).isEqualTo(storedEpochs(log));
        }
    }

    private static int epochOf(long offset) {
        return FIRST_EPOCH + (int) offset / 10;
    }

    private static void copyFromLeader(PartitionLog log) {
        for (long offset = log.endOffset(); offset < END; offset++) {
            SimpleRecord record = new SimpleRecord(Long.MAX_VALUE / 2, new byte[50]);
            log.appendAsReplica(MemoryRecords.withRecords(offset, Compression.NONE, epochOf(offset), record), false);
        }
        log.follow(END);
    }

    private static void scrub(PartitionLog log) {
        Verified verified = new Verified(0, 1);
        while (verified.bytes() > 0) {
            verified = log.replica().verify(verified.nextOffset(), ValidBatches.VERIFY_BYTES);
        }
    }

    private static List<Integer> storedEpochs(PartitionLog log) {
        List<Integer> epochs = new ArrayList<>();
        while (epochs.size() < END) {
            epochs.add(
                    log.read(epochs.size(), 1, END, true).batchIterator().next().partitionLeaderEpoch());
        }
        return epochs;
    }

    private void flip(String left, long offset, int bit) throws IOException {
        for (Path segment : files(left, ".log")) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
            int position = EPOCH_POSITION;
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.baseOffset() == offset) {
                    bytes.putInt(position, batch.partitionLeaderEpoch() ^ (1 << bit));
                    // Failing hardware does not change the time either.
                    FileTime modified = Files.getLastModifiedTime(segment);
                    Files.setLastModifiedTime(Files.write(segment, bytes.array()), modified);
                }
                position += batch.sizeInBytes();
            }
        }
    }

    private List<Path> files(String left, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(LogFixture.logFolder(directory.resolve(left)))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
