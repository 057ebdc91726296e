package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.LocalTier;
import io.millrace.broker.log.LocalTier.Extent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Copies one extent of a local log to the store. Reads it once, and checks and indexes the batches on the way. */
final class SegmentUpload {

    /** The JDK keeps a direct buffer as large as the largest read of a thread. */
    private static final int READ_BYTES = 256 << 10;

    record Result(RemoteSegment segment, List<EpochStart> epochs) {}

    private final LocalTier.Source source;
    private final IntConsumer onChunk;
    /** Of an attempt that has read everything. The store may read on any thread. */
    private volatile List<RemoteIndex.Chunk> chunks;

    private SegmentUpload(LocalTier.Source source, IntConsumer onChunk) {
        this.source = source;
        this.onChunk = onChunk;
    }

    /** Blocks. @param onChunk gets the size of each chunk before it is sent; may delay it, or throw to abort */
    static Result run(
            ObjectStore store, PartitionKeys keys, String name, LocalTier local, Extent extent, IntConsumer onChunk)
            throws IOException {
        long time = extent.newestTime().getAsLong();
        RemoteSegment unread =
                new RemoteSegment(name, extent.baseOffset(), extent.endOffset(), extent.bytes(), -1, time);
        LocalTier.Source source = local.open(extent);
        SegmentUpload upload = new SegmentUpload(source, onChunk);
        try (FileChannel _ = source.file()) {
            store.put(
                    keys.log(unread),
                    extent.bytes(),
                    () -> upload.chunks == null ? upload.new Batches() : upload.new Repeat());
        }
        RemoteIndex index = upload.index();
        store.put(keys.index(unread), index.encode());
        long maxTimestamp = index.chunks().stream()
                .mapToLong(RemoteIndex.Chunk::maxTimestamp)
                .max()
                .orElseThrow();
        return new Result(
                new RemoteSegment(name, extent.baseOffset(), extent.endOffset(), extent.bytes(), maxTimestamp, time),
                index.epochs());
    }

    private RemoteIndex index() {
        return new RemoteIndex(
                Objects.requireNonNull(chunks, "the store has not read the whole segment"),
                source.aborted().stream()
                        .map(one -> new RemoteIndex.Aborted(one.producerId(), one.firstOffset(), one.lastOffset()))
                        .toList(),
                source.epochs().entrySet().stream()
                        .map(epoch -> new EpochStart(epoch.getKey(), epoch.getValue()))
                        .toList(),
                source.producers());
    }

    /** The S3 client reads everything first for a checksum, by which the store then verifies these bytes. */
    private final class Repeat extends InputStream {
        private long position;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int at, int count) throws IOException {
            long left = source.extent().bytes() - position;
            if (left == 0) {
                return -1;
            }
            onChunk.accept(0);
            ByteBuffer target = ByteBuffer.wrap(into, at, (int) Math.min(left, Math.min(count, READ_BYTES)));
            int read = source.file().read(target, source.position() + position);
            position += Math.max(0, read);
            return read;
        }
    }

    private final class Batches extends InputStream {
        private final long length = source.extent().bytes();
        private final List<RemoteIndex.Chunk> found = new ArrayList<>();
        /** Begins with the current chunk, which may be followed by the beginning of the next. */
        private byte[] buffer = new byte[(int) Math.min(length, RemoteIndex.CHUNK_BYTES)];

        private long chunkPosition;
        private int chunkBytes;
        private int filled;
        private int delivered;
        private long nextOffset;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int at, int count) throws IOException {
            if (delivered == chunkBytes) {
                if (chunkPosition + chunkBytes == length) {
                    return -1;
                }
                try {
                    nextChunk();
                } catch (KafkaException e) {
                    throw damaged(e.getMessage());
                }
                onChunk.accept(chunkBytes);
            }
            int copied = Math.min(count, chunkBytes - delivered);
            System.arraycopy(buffer, delivered, into, at, copied);
            delivered += copied;
            return copied;
        }

        private void nextChunk() throws IOException {
            filled -= chunkBytes;
            System.arraycopy(buffer, chunkBytes, buffer, 0, filled);
            chunkPosition += chunkBytes;
            chunkBytes = 0;
            delivered = 0;
            fill((int) Math.min(length - chunkPosition, RemoteIndex.CHUNK_BYTES));
            Integer firstBatch = records().firstBatchSize();
            if (firstBatch == null || firstBatch > length - chunkPosition) {
                throw damaged("a batch reaches beyond the end of the file");
            }
            fill(firstBatch);
            found.add(check());
            if (chunkPosition + chunkBytes == length) {
                chunks = found;
            }
        }

        private RemoteIndex.Chunk check() throws IOException {
            long baseOffset = -1;
            long maxTimestamp = -1;
            int bytes = 0;
            for (RecordBatch batch : records().batches()) {
                batch.ensureValid();
                // The checksum does not cover the base offset.
                if (batch.baseOffset() < nextOffset
                        || batch.lastOffset() >= source.extent().endOffset()) {
                    throw damaged("a batch with base offset " + batch.baseOffset() + " is out of order");
                }
                baseOffset = bytes == 0 ? batch.baseOffset() : baseOffset;
                maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
                nextOffset = batch.nextOffset();
                bytes += batch.sizeInBytes();
            }
            CRC32C crc = new CRC32C();
            crc.update(buffer, 0, bytes);
            chunkBytes = bytes;
            return new RemoteIndex.Chunk(
                    chunkPosition, bytes, baseOffset, nextOffset, maxTimestamp, (int) crc.getValue());
        }

        private MemoryRecords records() {
            return MemoryRecords.readableRecords(ByteBuffer.wrap(buffer, 0, filled));
        }

        private void fill(int bytes) throws IOException {
            if (bytes > buffer.length) {
                buffer = Arrays.copyOf(buffer, bytes);
            }
            while (filled < bytes) {
                ByteBuffer target = ByteBuffer.wrap(buffer, filled, Math.min(READ_BYTES, bytes - filled));
                int read = source.file().read(target, source.position() + chunkPosition + filled);
                if (read < 0) {
                    throw damaged("the file is truncated");
                }
                filled += read;
            }
        }

        private IOException damaged(String reason) {
            return new IOException("the local log is damaged at or after offset "
                    + Math.max(nextOffset, source.extent().baseOffset()) + ": " + reason);
        }
    }
}
