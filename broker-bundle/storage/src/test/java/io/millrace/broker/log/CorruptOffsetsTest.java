package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.CompactedStore.HandClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A corrupt batch that a backup has found stays known across restarts, until it is gone. */
class CorruptOffsetsTest {

    private static final String CHECKPOINT = "corrupt-offset-checkpoint";
    private static final String SEGMENT = "table-0/00000000000000000000.log";
    /** A position in a batch. */
    private static final int VALUE = 72;

    @TempDir
    private Path directory;

    private int secondBatch;

    /** @param position in the base offset, the length, the magic, the CRC, the last offset delta and the value */
    @ParameterizedTest
    @ValueSource(ints = {6, 7, 9, 11, 16, 17, 26, VALUE})
    void theNextStartKnowsTheCorruptOffset(int position) throws IOException {
        try (CompactedStore node = open()) {
            assertThat(corruptAndBackUp(node, position).replica().damagedFrom()).hasValue(1);
        }
        for (int start = 0; start < 2; start++) {
            try (CompactedStore node = open()) {
                assertThat(node.table().replica().damagedFrom()).hasValue(1);
            }
        }
    }

    @Test
    void aSegmentThatWasPutBackIsNotDamaged() throws IOException {
        try (CompactedStore node = open()) {
            corruptAndBackUp(node, VALUE);
        }
        assertThat(directory.resolve(CHECKPOINT)).exists();
        flip(VALUE);

        try (CompactedStore node = open()) {
            assertThat(node.table().replica().damagedFrom()).isEmpty();
        }
        assertThat(directory.resolve(CHECKPOINT)).doesNotExist();
    }

    /** A crash cannot tear a batch below the recovery point, so the file may have the only copy of later ones. */
    @Test
    void aRecoveryThatTruncatesSyncedBatchesKeepsTheFile() throws IOException {
        try (CompactedStore node = open()) {
            // Recovery starts at the last index entry.
            PartitionLog log = node.table("index.interval.bytes", "4096");
            for (int number = 0; number < 4; number++) {
                node.put(log, "key-" + number, "value");
            }
            secondBatch = log.read(0, 1, log.endOffset(), true).sizeInBytes();
        }
        flip(9);
        Files.delete(directory.resolve(".kafka_cleanshutdown"));
        byte[] original = Files.readAllBytes(directory.resolve(SEGMENT));

        try (CompactedStore node = open()) {
            assertThat(node.table().endOffset()).isOne();
        }
        assertThat(directory.resolve(SEGMENT + ".damaged")).hasBinaryContent(original);
    }

    @Test
    void aRecreatedTopicIsNotDamaged() throws IOException {
        try (CompactedStore node = open()) {
            corruptAndBackUp(node, VALUE);
        }
        try (CompactedStore node = open()) {
            node.store.delete(CompactedStore.TABLE);
            node.write(node.table(), 3, number -> "key-" + number);
        }
        assertThat(directory.resolve(CHECKPOINT)).doesNotExist();
    }

    private PartitionLog corruptAndBackUp(CompactedStore node, int position) throws IOException {
        PartitionLog log = node.table();
        node.write(log, 3, number -> "key-" + number);
        secondBatch = log.read(0, 1, log.endOffset(), true).sizeInBytes();
        backUp(log);
        assertThat(log.replica().damagedFrom()).isEmpty();

        flip(position);
        assertThatThrownBy(() -> backUp(log)).isInstanceOf(IOException.class).hasMessageContaining("table-0");
        return log;
    }

    private static void backUp(PartitionLog log) throws IOException {
        try (LogSnapshot snapshot = LogSnapshot.prepare(log, new AppendPause())) {
            snapshot.cut();
            snapshot.read(0, 1 << 20);
        }
    }

    private void flip(int position) throws IOException {
        Path segment = directory.resolve(SEGMENT);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(secondBatch + position);
            int before = file.read();
            file.seek(secondBatch + position);
            file.write(before ^ 1);
        }
    }

    private CompactedStore open() {
        return new CompactedStore(directory, new HandClock());
    }
}
