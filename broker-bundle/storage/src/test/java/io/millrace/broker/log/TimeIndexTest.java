package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A search by timestamp finds what a linear search finds, whatever an interrupted write left of the time indexes. */
@Tag(Suite.SEEDED)
class TimeIndexTest {

    @TempDir
    private Path directory;

    private final List<Long> timestamps = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "17, false", "17, true"})
    void anEmptyOrTornTimeIndexHidesNoRecord(int bytesLeft, boolean killed) throws IOException {
        Random random = new Random(Seed.get());
        try (LogStore store = LogFixture.open(directory)) {
            PartitionLog log = store.create(PARTITION, LogFixture.ID, LogFixture.config(), 0);
            // Descending on the whole, so that the end of a segment does not have its greatest timestamp.
            for (int i = 0; i < 100; i++) {
                append(log, 1_000_000L * (1 + i / 13) - 1_000L * (i % 13) + random.nextInt(1_500));
            }
        }
        for (Path file : files(".timeindex")) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), bytesLeft));
        }
        if (killed) {
            Files.delete(directory.resolve(".kafka_cleanshutdown"));
        }

        for (int restart = 0; restart < 2; restart++) {
            try (LogStore store = LogFixture.open(directory)) {
                PartitionLog log = store.log(PARTITION).orElseThrow();
                append(log, 1);
                assertSearchesAreLinear(log);
                assertThat(((SegmentedLog) log).files().segments().all())
                        .as("retention goes by these")
                        .extracting(Segment::maxTimestamp)
                        .isSubsetOf(timestamps);
            }
        }
    }

    /** Its entry is all zeros, like the unused end of a file that Kafka has preallocated. */
    @Test
    void timestampZeroAtTheBaseOffsetIsFound() {
        try (LogStore store = LogFixture.open(directory)) {
            append(store.create(PARTITION, LogFixture.ID, LogFixture.config(), 0), 0);
        }
        try (LogStore store = LogFixture.open(directory)) {
            assertSearchesAreLinear(store.log(PARTITION).orElseThrow());
        }
    }

    @Test
    void aFailedReadIsNotStoredAsAnEmptyIndex() throws IOException {
        try (LogStore store = LogFixture.open(directory)) {
            PartitionLog log = store.create(PARTITION, LogFixture.ID, LogFixture.config(), 0);
            for (int i = 1; i <= 30; i++) {
                append(log, i);
            }
        }
        Path timeIndex = files(".timeindex").getFirst();
        Files.delete(timeIndex);

        try (LogStore store = LogFixture.open(directory)) {
            SegmentedLog log = (SegmentedLog) store.log(PARTITION).orElseThrow();
            Segment first = log.files().segments().first();
            assertThat(first.fileBytes()).isPositive();
            first.close();

            assertThatThrownBy(first::maxTimestamp).isInstanceOf(KafkaStorageException.class);
            assertThat(timeIndex).doesNotExist();
        }
    }

    private void append(PartitionLog log, long timestamp) {
        log.append(Batches.at(timestamp, "v"), Origin.CLIENT, 0, false);
        timestamps.add(timestamp);
    }

    private void assertSearchesAreLinear(PartitionLog log) {
        for (long wanted : timestamps) {
            long first =
                    timestamps.stream().takeWhile(earlier -> earlier < wanted).count();
            assertThat(log.offsetForTimestamp(wanted, log.endOffset()).map(found -> found.offset))
                    .as("timestamp %d", wanted)
                    .contains(first);
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(LogFixture.logFolder(directory))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
