package io.millrace.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Committed;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tiered log answers as a local log with the same records does. */
@Tag(Suite.SEEDED)
class TieredLogTest {

    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void randomHistoriesGiveTheSameAnswers() throws IOException {
        long remoteBytes = 0;
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(4); seed++) {
            long first = seed % 2 == 0 ? 0 : Integer.MAX_VALUE - 100L;
            try (TwinLogs logs = new TwinLogs(directory.resolve("seed" + seed), 3_000, 4 * MIB, first)) {
                new History(logs, new Random(seed)).run();
                remoteBytes += logs.reads.counters().bytes();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(remoteBytes).isPositive();
    }

    private static final class History {
        private final TwinLogs logs;
        private final Random random;
        private final Set<Long> openTransactions = new HashSet<>();
        private final Set<RemoteSegment> split = new HashSet<>();
        private int epoch;
        private long time;

        History(TwinLogs logs, Random random) {
            this.logs = logs;
            this.random = random;
        }

        void run() throws IOException {
            for (int round = 0; round < 8; round++) {
                if (random.nextBoolean()) {
                    epoch += 1 + random.nextInt(2);
                    logs.elect(epoch);
                }
                for (int i = 0; i < 30; i++) {
                    logs.append(batch(logs.plain.endOffset() + (random.nextInt(8) == 0 ? random.nextInt(20) : 0)));
                }
                logs.upload();
                if (random.nextInt(3) == 0) {
                    long start = logs.plain.startOffset();
                    logs.deleteBefore(start + random.nextLong(1 + (logs.plain.lastStableOffset() - start) / 2));
                }
                for (RemoteSegment segment : logs.manifest().segments()) {
                    if (split.add(segment)) {
                        splitChunks(segment);
                    }
                }
                compare();
            }
        }

        private MemoryRecords batch(long offset) {
            long producer = random.nextInt(4);
            if (openTransactions.contains(producer) && random.nextInt(3) == 0) {
                openTransactions.remove(producer);
                var type = random.nextBoolean() ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
                return MemoryRecords.withEndTransactionMarker(
                        offset, timestamp(), epoch, producer, (short) 0, new EndTransactionMarker(type, 0));
            }
            if (random.nextInt(15) == 0) {
                // As compaction leaves it: the header has a timestamp that no record has.
                ByteBuffer empty = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
                DefaultRecordBatch.writeEmptyHeader(
                        empty,
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        -1,
                        (short) -1,
                        -1,
                        offset,
                        offset + 2,
                        epoch,
                        TimestampType.CREATE_TIME,
                        timestamp(),
                        false,
                        false);
                return MemoryRecords.readableRecords(empty.flip());
            }
            SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(5)];
            for (int i = 0; i < records.length; i++) {
                records[i] = new SimpleRecord(timestamp(), new byte[random.nextInt(150)]);
            }
            Compression codec = random.nextInt(4) == 0 ? Compression.gzip().build() : Compression.NONE;
            if (producer < 2) {
                return MemoryRecords.withRecords(offset, codec, epoch, records);
            }
            openTransactions.add(producer);
            return MemoryRecords.withTransactionalRecords(offset, codec, producer, (short) 0, 0, epoch, records);
        }

        /** Mostly rising; some are missing, and some far ahead or behind. */
        private long timestamp() {
            return switch (random.nextInt(30)) {
                case 0, 1, 2 -> RecordBatch.NO_TIMESTAMP;
                case 3 -> random.nextLong(2_000);
                default -> time += random.nextInt(3);
            };
        }

        /** Small segments have one chunk. This rewrites the index with one for every few batches. */
        private void splitChunks(RemoteSegment segment) throws IOException {
            PartitionKeys keys = logs.uploader.keys();
            byte[] bytes = Files.readAllBytes(logs.bucket.resolve(keys.log(segment)));
            List<? extends RecordBatch> batches = batches(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)));
            List<RemoteIndex.Chunk> chunks = new ArrayList<>();
            for (int next = 0, position = 0; next < batches.size(); ) {
                var some = batches.subList(next, Math.min(batches.size(), next + 1 + random.nextInt(5)));
                int size = some.stream().mapToInt(RecordBatch::sizeInBytes).sum();
                long max =
                        some.stream().mapToLong(RecordBatch::maxTimestamp).max().orElseThrow();
                CRC32C crc = new CRC32C();
                crc.update(bytes, position, size);
                chunks.add(new RemoteIndex.Chunk(
                        position,
                        size,
                        some.getFirst().baseOffset(),
                        some.getLast().nextOffset(),
                        max,
                        (int) crc.getValue()));
                next += some.size();
                position += size;
            }
            RemoteIndex index = RemoteIndex.load(logs.store(), keys, segment);
            Files.write(
                    logs.bucket.resolve(keys.index(segment)),
                    new RemoteIndex(chunks, index.aborted(), index.epochs(), index.producers()).encode());
        }

        private void compare() {
            long start = logs.plain.startOffset();
            long end = logs.plain.endOffset();
            assertSame(PartitionLog::startOffset);
            assertSame(PartitionLog::maxTimestamp);
            for (int asked = logs.plain.epochAt(start); asked <= epoch + 1; asked++) {
                int known = asked;
                assertSame(log -> log.endOfEpoch(known));
            }
            assertThatThrownBy(() -> logs.tiered.read(end + 1, 1, end, true))
                    .isInstanceOf(OffsetOutOfRangeException.class);
            if (start > 0) {
                assertThatThrownBy(() -> logs.tiered.read(start - 1, 1, end, true))
                        .isInstanceOf(OffsetOutOfRangeException.class);
            }
            for (int i = 0; i < 40; i++) {
                long offset = random.nextLong(start, end + 1);
                long limit = random.nextBoolean() ? end : random.nextLong(offset, end + 1);
                long timestamp = random.nextLong(2_100);
                assertSame(log -> log.epochAt(offset));
                assertSame(log -> log.offsetForTimestamp(timestamp, limit));
                if (offset < limit) {
                    assertSame(log -> log.abortedTransactions(offset, limit));
                }
                compareRead(logs, offset, random.nextInt(1_500), limit, random.nextBoolean());
            }
        }

        private void assertSame(Function<PartitionLog, ?> query) {
            assertThat((Object) logs.await(() -> query.apply(logs.tiered))).isEqualTo(query.apply(logs.plain));
        }
    }

    /** A remote read may end earlier, with its chunk. Returns the offset after it. */
    private static long compareRead(TwinLogs logs, long offset, int maxBytes, long limit, boolean minOneBatch) {
        Committed expected = logs.plain.readCommitted(offset, maxBytes, limit, minOneBatch);
        Committed actual = logs.await(() -> logs.tiered.readCommitted(offset, maxBytes, limit, minOneBatch));
        List<? extends RecordBatch> all = batches(expected.records());
        List<? extends RecordBatch> found = batches(actual.records());

        assertThat(found.size()).as("batches at %d", offset).isBetween(Math.min(1, all.size()), all.size());
        assertThat(found.stream().mapToInt(RecordBatch::sizeInBytes).sum())
                .isEqualTo(actual.records().sizeInBytes());
        for (int i = 0; i < found.size(); i++) {
            found.get(i).ensureValid();
            assertThat(found.get(i).baseOffset()).isEqualTo(all.get(i).baseOffset());
            assertThat(found.get(i).checksum()).isEqualTo(all.get(i).checksum());
        }
        long next = found.isEmpty() ? offset : found.getLast().nextOffset();
        // A transaction that ends in a gap before the first batch has no record in the slice.
        long from = found.isEmpty() ? offset : Math.max(offset, found.getFirst().baseOffset());
        if (!found.isEmpty()) {
            assertThat(actual.aborted())
                    .containsAll(logs.plain.abortedTransactions(from, next))
                    .isSubsetOf(expected.aborted());
        }
        logs.tiered.release(actual.records());
        return next;
    }

    private static List<? extends RecordBatch> batches(Records records) {
        return StreamSupport.stream(records.batches().spliterator(), false).toList();
    }

    private static void append(TwinLogs logs, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            long offset = logs.plain.endOffset();
            logs.append(MemoryRecords.withRecords(
                    offset, Compression.NONE, logs.plain.leaderEpoch(), new SimpleRecord(offset, new byte[bytes])));
        }
    }

    /** Has offsets 0 to 4 in the store, each in a segment of its own, and offset 5 locally. */
    private TwinLogs sixSegments() throws IOException {
        TwinLogs logs = new TwinLogs(directory, 200, 16 * MIB, 0);
        append(logs, 6, 100);
        logs.upload();
        assertThat(logs.local.startOffset()).isEqualTo(5);
        return logs;
    }

    @Test
    void aReplayDownloadsEachByteOnceAndStaysWithinTheCache() throws IOException {
        try (TwinLogs logs = new TwinLogs(directory, 14 * MIB, 16 * MIB, 0)) {
            // Headers of the small batches straddle the buffers of a download; the large one exceeds a chunk.
            append(logs, 70_000, 1);
            append(logs, 1, 6 * MIB);
            append(logs, 100, 100_000);
            append(logs, 1, 14 * MIB);
            logs.upload();

            for (long offset = 0; offset < logs.local.startOffset(); ) {
                offset = compareRead(logs, offset, MIB, logs.plain.endOffset(), true);
                assertThat(logs.reads.counters().cacheBytes()).isLessThanOrEqualTo(16 * MIB);
            }

            assertThat(logs.reads.counters().bytes())
                    .isEqualTo(logs.manifest().bytes())
                    .isGreaterThan(20 * MIB);
            assertThat(directory.resolve("cache")).isEmptyDirectory();
        }
    }

    @Test
    void aSearchByTimeLoadsOneIndexAndOneChunk() throws IOException {
        try (TwinLogs logs = sixSegments()) {
            assertThat(logs.await(logs.tiered::maxTimestamp).orElseThrow().offset)
                    .isEqualTo(5);
            assertThat(logs.reads.counters().requests()).isZero();

            assertThat(logs.await(() -> logs.tiered.offsetForTimestamp(3, 6)).orElseThrow().offset)
                    .isEqualTo(3);
            assertThat(logs.reads.counters().requests()).isEqualTo(2);
        }
    }

    @Test
    void aNewLeaderServesLocalRecordsAndCallsNothingDeletedUntilItHasTheManifest() throws IOException {
        try (TwinLogs logs = sixSegments()) {
            logs.elect(1);

            assertThat(logs.tiered.knownStartOffset()).isEqualTo(-1);
            assertThat(logs.tiered.read(5, 1, 6, true).sizeInBytes()).isPositive();
            assertThatThrownBy(logs.tiered::startOffset).isInstanceOf(RemoteReadException.class);
            assertThatThrownBy(() -> logs.tiered.offsetForTimestamp(0, 6)).isInstanceOf(RemoteReadException.class);
            assertThatThrownBy(() -> logs.tiered.read(0, 1, 6, true))
                    .isInstanceOfSatisfying(RemoteReadException.class, waiting -> {
                        assertThat(waiting.isRetryDue()).isFalse();
                        logs.upload();
                        assertThat(waiting.isRetryDue()).isTrue();
                    });
            assertThat(compareRead(logs, 0, 1, 6, true)).isOne();
        }
    }

    @Test
    void aDamagedOrMissingObjectIsAnErrorAndAFindingUntilItIsRestoredOrDeleted() throws IOException {
        try (TwinLogs logs = sixSegments()) {
            List<RemoteSegment> segments = logs.manifest().segments();
            Path object = logs.bucket.resolve(logs.uploader.keys().log(segments.getFirst()));
            byte[] intact = Files.readAllBytes(object);
            for (int position = 0; position < intact.length; position++) {
                byte[] damaged = intact.clone();
                damaged[position] ^= (byte) 0x80;
                Files.write(object, damaged);
                assertUnreadable(logs, 0, "is damaged");
            }
            Files.write(object, intact);
            retry(logs, 0);
            assertThat(compareRead(logs, 0, 1, 6, true)).isOne();
            assertThat(logs.reads.findings()).isEmpty();

            Files.delete(logs.bucket.resolve(logs.uploader.keys().index(segments.getLast())));
            assertUnreadable(logs, 4, "is missing");
            logs.deleteBefore(5);
            assertThat(logs.reads.findings()).isEmpty();
        }
    }

    private static void retry(TwinLogs logs, long offset) {
        logs.loads.advance(ReadCache.TICK_MS);
        assertThatThrownBy(() -> logs.tiered.read(offset, 1, 6, true)).isInstanceOf(RemoteReadException.class);
        logs.loads.finishAll();
    }

    private static void assertUnreadable(TwinLogs logs, long offset, String reason) {
        retry(logs, offset);
        assertThatThrownBy(() -> logs.await(() -> logs.tiered.read(offset, 1, 6, true)))
                .isInstanceOf(RemoteReadException.class)
                .hasMessageContaining(reason);
        assertThat(logs.reads.findings())
                .map(Finding::detail)
                .singleElement()
                .asString()
                .contains("offsets " + offset + " to " + offset, reason);
    }
}
