package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bit flips between the last producer snapshot and the recovery point, where recovery checks no checksums. */
class DamagedMarkerTest {

    private static final long ABORT_OFFSET = 8;

    @TempDir
    private Path directory;

    private Path crashed;
    private LogFixture.Content content;

    @BeforeEach
    void crash() throws Exception {
        crashed = directory.resolve("crashed");
        content = LogFixture.write(directory.resolve("clean"), crashed);
        for (Path snapshot : files(".snapshot")) {
            Files.delete(snapshot);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an abort looks like gzip, 8, 22, 1",
        "an abort looks like snappy, 8, 22, 2",
        "an abort looks like zstd, 8, 22, 4",
        "a commit looks like zstd, 25, 22, 4",
        "an abort has no record, 8, 60, 1",
        "an abort looks like a commit, 8, 69, 1",
        "a commit looks like an abort, 25, 69, 1",
        "a commit has an unknown type, 25, 69, 64",
        "aborted records look like a marker, 7, 22, 32"
    })
    void theLogOpensAsDamagedAndKeepsItsAbortedTransactions(String damage, long offset, int position, int bit)
            throws IOException {
        flip(offset, position, bit);

        try (LogStore store = LogFixture.open(crashed)) {
            PartitionLog log = store.log(LogFixture.PARTITION).orElseThrow();
            assertThat(log.replica().damagedFrom()).as(damage).hasValue(offset);
            assertThat(log.endOffset()).isEqualTo(content.end());
            assertThat(log.abortedTransactions(0, content.end())).isEqualTo(content.aborted());
        }
    }

    @Test
    void aMarkerThatLooksLikeRecordsIsReported() throws IOException {
        flip(ABORT_OFFSET, 22, 32);

        try (LogStore store = LogFixture.open(crashed)) {
            assertThat(store.log(LogFixture.PARTITION).orElseThrow().replica().damagedFrom())
                    .hasValue(ABORT_OFFSET);
        }
    }

    private void flip(long offset, int position, int bit) throws IOException {
        for (Path segment : files(".log")) {
            byte[] bytes = Files.readAllBytes(segment);
            int start = 0;
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
                if (batch.baseOffset() == offset) {
                    bytes[start + position] ^= (byte) bit;
                    Files.write(segment, bytes);
                    return;
                }
                start += batch.sizeInBytes();
            }
        }
        throw new AssertionError("no batch starts at offset " + offset);
    }

    private Iterable<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(LogFixture.logFolder(crashed))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
