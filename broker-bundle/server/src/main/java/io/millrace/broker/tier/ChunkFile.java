package io.millrace.broker.tier;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.FileRecords.LogOffsetPosition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * A verified copy of a chunk, with a sparse offset index. Its file has no name, so it takes no space once it is closed
 * or the process has ended. Thread-safe.
 */
final class ChunkFile {

    private static final int BUFFER_BYTES = 128 * 1024;
    private static final int INDEX_INTERVAL_BYTES = 4096;

    /**
     * @param endOffset after its last batch, and not after the next one's base offset
     * @param isLast whether it reaches the end of the chunk
     */
    record Slice(Records records, long endOffset, boolean isLast) {}

    private final FileRecords file;
    private final long endOffset;
    private long[] baseOffsets;
    private int[] positions;

    private ChunkFile(FileRecords file, long endOffset) {
        this.endOffset = endOffset;
        this.file = file;
    }

    /** @throws Document.DamagedException if the content is not that of the chunk */
    static ChunkFile download(String key, RemoteIndex.Chunk chunk, InputStream content, Path directory)
            throws IOException {
        Path path = Files.createTempFile(directory, "chunk", null);
        ChunkFile copy;
        try {
            copy = new ChunkFile(FileRecords.open(path.toFile(), true, true, 0, false), chunk.endOffset());
        } finally {
            Files.delete(path);
        }
        try {
            if (!copy.fill(chunk, content)) {
                throw new Document.DamagedException(
                        key,
                        "the checksum of offsets " + chunk.baseOffset() + " to " + (chunk.endOffset() - 1)
                                + " does not match");
            }
            return copy;
        } catch (IOException | RuntimeException | Error e) {
            copy.close();
            throw e;
        }
    }

    /** Returns whether the content is intact. */
    private boolean fill(RemoteIndex.Chunk chunk, InputStream content) throws IOException {
        LongStream.Builder indexedOffsets = LongStream.builder();
        IntStream.Builder indexedPositions = IntStream.builder();
        CRC32C checksum = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES + Records.LOG_OVERHEAD);
        long nextBatch = 0;
        long nextIndexed = 0;
        for (int position = 0; position < chunk.bytes(); ) {
            int length = read(content, buffer, 0, Math.min(BUFFER_BYTES, chunk.bytes() - position));
            while (nextBatch < position + length) {
                if (nextBatch + DefaultRecordBatch.RECORD_BATCH_OVERHEAD > chunk.bytes()) {
                    return false;
                }
                int header = (int) nextBatch - position;
                length += read(content, buffer, length, Math.max(0, header + Records.LOG_OVERHEAD - length));
                if (nextBatch >= nextIndexed) {
                    indexedOffsets.add(buffer.getLong(header));
                    indexedPositions.add((int) nextBatch);
                    nextIndexed = nextBatch + INDEX_INTERVAL_BYTES;
                }
                nextBatch += Records.LOG_OVERHEAD + Integer.toUnsignedLong(buffer.getInt(header + Records.SIZE_OFFSET));
            }
            checksum.update(buffer.array(), 0, length);
            file.append(MemoryRecords.readableRecords(buffer.slice(0, length)));
            position += length;
        }
        baseOffsets = indexedOffsets.build().toArray();
        positions = indexedPositions.build().toArray();
        return (int) checksum.getValue() == chunk.crc32c();
    }

    private static int read(InputStream content, ByteBuffer buffer, int at, int length) throws IOException {
        if (content.readNBytes(buffer.array(), at, length) < length) {
            throw new EOFException("the object ends too early");
        }
        return length;
    }

    /**
     * As {@link io.millrace.broker.log.PartitionLog#read}.
     *
     * @param offset before the chunk's end offset
     */
    Slice read(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        LogOffsetPosition start = find(offset);
        LogOffsetPosition limit = find(maxOffset);
        int end = limit == null ? file.sizeInBytes() : limit.position;
        if (offset >= maxOffset || end <= start.position || (maxBytes < start.size && !minOneBatch)) {
            return new Slice(MemoryRecords.EMPTY, offset, false);
        }
        end = (int) Math.min(end, (long) start.position + Math.max(maxBytes, start.size));
        boolean isLast = end == file.sizeInBytes();
        FileChannelRecordBatch next = isLast ? null : batchAt(end);
        return new Slice(
                file.slice(start.position, (isLast ? end : next.position()) - start.position),
                isLast ? endOffset : next.baseOffset(),
                isLast);
    }

    /** Returns the first batch that ends at or after the offset, or null. */
    private LogOffsetPosition find(long offset) {
        return file.searchForOffsetFromPosition(offset, positions[floor(Arrays.binarySearch(baseOffsets, offset))]);
    }

    /** Returns the batch that has the byte. */
    private FileChannelRecordBatch batchAt(int position) {
        var batches = file.batchesFrom(positions[floor(Arrays.binarySearch(positions, position))])
                .iterator();
        FileChannelRecordBatch batch = batches.next();
        while (batch.position() + batch.sizeInBytes() <= position) {
            batch = batches.next();
        }
        return batch;
    }

    private static int floor(int searchResult) {
        return searchResult >= 0 ? searchResult : Math.max(0, -searchResult - 2);
    }

    Iterable<FileChannelRecordBatch> batches() {
        return file.batches();
    }

    void close() {
        try {
            file.channel().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
