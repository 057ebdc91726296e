package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A segment of small batches that spans several of the chunks that {@link IntactBatches} reads. */
class UnverifiedBytesTest {

    private static final int BATCHES = 600;
    private static final int BATCH_BYTES = batch(0).remaining();

    @TempDir
    private Path directory;

    private static ByteBuffer batch(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(0, null, new byte[1000]))
                .buffer();
    }

    private static ByteBuffer segment(int offsetStep) {
        ByteBuffer segment = ByteBuffer.allocate(BATCHES * BATCH_BYTES);
        for (long i = 0; i < BATCHES; i++) {
            segment.put(batch(i * offsetStep));
        }
        return segment;
    }

    private int firstDamage(ByteBuffer segment) throws IOException {
        Path file = Files.write(directory.resolve("0.log"), segment.array());
        try (FileRecords records = FileRecords.open(file.toFile())) {
            return new UnverifiedBytes(segment.capacity(), 0, 2L * BATCHES).check(records, 0, segment.capacity());
        }
    }

    @Test
    void anIntactSegmentPassesWithAndWithoutGaps() throws IOException {
        assertThat(firstDamage(segment(1))).isEqualTo(BATCHES * BATCH_BYTES);
        assertThat(firstDamage(segment(2))).isEqualTo(BATCHES * BATCH_BYTES);
    }

    /** The first chunk ends within batch 244. */
    @ParameterizedTest
    @ValueSource(ints = {1, 243, 244, 245, 400, BATCHES - 2})
    void aWrongChecksumSizeOrOffsetIsFoundAtItsBatch(int damaged) throws IOException {
        int position = damaged * BATCH_BYTES;

        assertThat(firstDamage(segment(1).put(position + 500, (byte) 1))).isEqualTo(position);
        assertThat(firstDamage(segment(1).putInt(position + Long.BYTES, 3))).isEqualTo(position);
        assertThat(firstDamage(segment(1).putLong(position, damaged - 1))).isEqualTo(position);
        assertThat(firstDamage(segment(1).putLong(position, damaged + 5))).isEqualTo(position);
    }
}
