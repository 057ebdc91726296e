package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.CompactedStore.HandClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ReplicaFilesTest {

    private final HandClock clock = new HandClock();

    @TempDir
    private Path directory;

    @Test
    void aLogThatWasCompactedUnderAnEarlierPolicyIsRepairedFromItsStart() throws Exception {
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            node.write(node.table(), 100, number -> "key-" + number % 50);
            node.clean();
        }
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table("cleanup.policy", "delete");
            assertThat(log.config().compacted()).isFalse();
            assertThat(log.replica().mayHaveBeenCompacted()).isTrue();

            log.follow(log.endOffset());
            log.replica().markDamaged(log.endOffset() - 1);
            log.replica().truncateDamage();
            assertThat(log.endOffset()).isZero();
        }
    }

    @Test
    void aLogThatWasNeverCompactedIsRepairedFromTheDamagedSegment() {
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table("cleanup.policy", "delete");
            node.write(log, 100, number -> "key");
            assertThat(log.replica().mayHaveBeenCompacted()).isFalse();

            log.follow(log.endOffset());
            log.replica().markDamaged(log.endOffset() - 1);
            log.replica().truncateDamage();
            assertThat(log.endOffset()).isGreaterThanOrEqualTo(100);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false, true", "0, true, true", "2, false, true", "3, false, false", "3, true, false"})
    void theOldSegmentsOfARepairAreKeptIfTheLeaderLacksTheirRecords(int copied, boolean restarts, boolean kept)
            throws Exception {
        CompactedStore node = new CompactedStore(directory, clock);
        try {
            PartitionLog log = node.table();
            copy(log, 3);
            log.replica().markDamaged(0);
            log.replica().truncateDamage();
            copy(log, copied);
            if (restarts) {
                node.close();
                node = new CompactedStore(directory, clock);
                log = node.table();
            }

            log.replica().repaired();
            while (!files(".repairing").isEmpty()) {
                assertThat(Thread.interrupted()).as("timed out").isFalse();
            }
            assertThat(files(".truncated")).hasSize(kept ? 1 : 0);
        } finally {
            node.close();
        }
    }

    private static void copy(PartitionLog log, int records) {
        log.follow(0);
        SimpleRecord record = new SimpleRecord(1, new byte[1], new byte[1]);
        for (int offset = 0; offset < records; offset++) {
            log.appendAsReplica(MemoryRecords.withRecords(offset, Compression.NONE, 0, record), false);
        }
        log.follow(records);
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve(CompactedStore.TABLE.toString()))) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
