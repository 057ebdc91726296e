package io.millrace.broker.log;

import static io.millrace.broker.log.WritebackPacer.ALIGNMENT;
import static io.millrace.broker.log.WritebackPacer.CHUNK_BYTES;
import static io.millrace.broker.log.WritebackPacer.MAX_CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.WritebackPacer.Chunk;
import io.millrace.broker.log.WritebackPacer.Cursor;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Suite.SEEDED)
class WritebackPacerTest {

    private static final class ModelSegment {
        final Cursor cursor = new Cursor();
        int bytes;
        int writtenBackTo;
    }

    private final WritebackPacer<ModelSegment> pacer = new WritebackPacer<>();
    private final Random random = new Random(Seed.get());

    private void append(ModelSegment segment, int bytes) {
        segment.bytes += bytes;
        pacer.committed(segment, segment.cursor, segment.bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6, 40})
    void nearlyEverythingIsWrittenBackInSpacedChunks(int partitions) {
        List<ModelSegment> segments =
                Stream.generate(ModelSegment::new).limit(partitions).toList();
        long committed = 0;
        long writtenBack = 0;
        long committedAtChunk = 0;
        long committedAtChunkBefore = -CHUNK_BYTES;
        for (int commit = 0; commit < 5_000; commit++) {
            for (ModelSegment segment : segments) {
                int bytes = random.nextInt(CHUNK_BYTES / partitions);
                append(segment, bytes);
                committed += bytes;
            }
            Chunk<ModelSegment> chunk = pacer.endCommit(false).orElse(null);
            if (chunk != null) {
                ModelSegment segment = chunk.segment();
                assertThat(chunk.from()).isGreaterThanOrEqualTo(segment.writtenBackTo);
                assertThat(chunk.to() - chunk.from()).isBetween(CHUNK_BYTES, MAX_CHUNK_BYTES);
                assertThat(chunk.to()).isLessThanOrEqualTo(segment.bytes);
                assertThat(chunk.to() % ALIGNMENT).isZero();
                assertThat(committed - committedAtChunkBefore).isGreaterThan(CHUNK_BYTES);
                committedAtChunkBefore = committedAtChunk;
                committedAtChunk = committed;
                segment.writtenBackTo = chunk.to();
                writtenBack += chunk.to() - chunk.from();
            }
        }
        assertThat(writtenBack).isGreaterThan(committed * 95 / 100);
    }

    @Test
    void smallAppendsToManySegmentsAreLeftToTheFsync() {
        for (int i = 0; i < 1_000; i++) {
            append(new ModelSegment(), CHUNK_BYTES - 1);
            assertThat(pacer.endCommit(false)).isEmpty();
        }
    }

    @Test
    void aBlockedSubmissionIsNotFollowedByABurst() {
        ModelSegment segment = new ModelSegment();
        for (int i = 0; i < 100; i++) {
            append(segment, CHUNK_BYTES);
            assertThat(pacer.endCommit(true)).isEmpty();
        }
        append(segment, 0);
        assertThat(pacer.endCommit(false))
                .contains(new Chunk<>(segment, segment.bytes - MAX_CHUNK_BYTES, segment.bytes));
        append(segment, 1);
        assertThat(pacer.endCommit(false)).isEmpty();
    }

    @Test
    void whatFollowsATruncationIsWrittenBackAgain() {
        ModelSegment segment = new ModelSegment();
        append(segment, 10 * CHUNK_BYTES);
        assertThat(pacer.endCommit(false)).isPresent();
        segment.bytes = ALIGNMENT;
        append(segment, 1);
        assertThat(pacer.endCommit(false)).isEmpty();
        append(segment, CHUNK_BYTES);
        Optional<Chunk<ModelSegment>> chunk = pacer.endCommit(false);
        assertThat(chunk).contains(new Chunk<>(segment, ALIGNMENT, ALIGNMENT + CHUNK_BYTES));
    }
}
