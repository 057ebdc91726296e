package io.millrace.cli.backup;

import io.millrace.backup.Batch;
import io.millrace.backup.Manifest.Chunk;
import io.millrace.backup.Manifest.Log;
import io.millrace.backup.Source;
import io.millrace.launcher.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;

/**
 * Copies one partition. It continues the previous copy if the log still has that copy's last batch and every record
 * since. Otherwise compaction may have removed a tombstone or a transaction marker that the old records need, or the
 * log has diverged, so it copies the whole log again.
 */
final class LogCopy implements AutoCloseable {

    private static final long CHUNK_BYTES = 64 << 20;
    /** A copy may have this much more than twice the log's size before compacted records are dropped from it. */
    private static final long SLACK_BYTES = 1 << 20;

    private static final int BUFFER_BYTES = 1 << 16;

    /** Reads the partition in the snapshot. */
    interface Records {
        byte[] from(long offset) throws IOException;
    }

    private final BackupDirectory directory;
    private final Source.Partition partition;
    private final Records records;
    private final LongAdder copiedBytes;
    private final List<Chunk> chunks = new ArrayList<>();
    private ByteBuffer received = ByteBuffer.allocate(0);
    private int lastCrc;
    /** The last chunk's file, while it is being written. */
    private FileChannel channel;

    private OutputStream out;
    private long nextOffset;
    private long bytes;
    private int checksum;

    LogCopy(BackupDirectory directory, Source.Partition partition, Records records, LongAdder copiedBytes) {
        this.directory = directory;
        this.partition = partition;
        this.records = records;
        this.copiedBytes = copiedBytes;
    }

    /** @param previous null if there is no earlier copy */
    Log run(Log previous) throws IOException {
        if (previous == null || !resume(previous)) {
            closeChunk();
            chunks.clear();
            received = ByteBuffer.allocate(0);
            nextOffset = partition.startOffset();
            for (Batch batch = next(nextOffset); batch != null; batch = next(nextOffset)) {
                append(batch);
            }
        }
        closeChunk();
        return new Log(
                partition.topic(),
                partition.topicId(),
                partition.index(),
                partition.startOffset(),
                partition.endOffset(),
                lastCrc,
                List.copyOf(chunks));
    }

    private boolean resume(Log previous) throws IOException {
        for (Chunk chunk : previous.chunks()) {
            if (chunk.nextOffset() > partition.startOffset()) {
                Path file = directory.chunk(chunk);
                if (!Files.exists(file) || Files.size(file) < chunk.bytes()) {
                    return false;
                }
                chunks.add(chunk);
            }
        }
        if (chunks.isEmpty()
                || previous.startOffset() > partition.startOffset()
                || chunks.stream().mapToLong(Chunk::bytes).sum() > 2 * partition.bytes() + SLACK_BYTES) {
            return false;
        }
        nextOffset = chunks.getLast().nextOffset();
        lastCrc = previous.lastCrc();
        Batch last = next(nextOffset - 1);
        if (last == null || last.nextOffset() != nextOffset || last.crc() != lastCrc) {
            return false;
        }
        for (Batch batch = next(nextOffset); batch != null; batch = next(nextOffset)) {
            if (batch.baseOffset() != nextOffset || !batch.isWhole()) {
                return false;
            }
            append(batch);
        }
        return nextOffset == partition.endOffset() || previous.endOffset() == partition.endOffset();
    }

    /** @return null at the end of the snapshot */
    private Batch next(long offset) throws IOException {
        if (!received.hasRemaining() && offset < partition.endOffset()) {
            received = ByteBuffer.wrap(records.from(offset));
        }
        if (!received.hasRemaining()) {
            return null;
        }
        int at = received.position();
        int size = Batch.size(received, at, received.remaining());
        Batch batch = size < 0 ? null : new Batch(received.slice(at, size));
        if (batch == null || !batch.isValid() || batch.nextOffset() <= offset) {
            throw new IOException("partition " + partition.topic() + "-" + partition.index() + " has a corrupt batch"
                    + " at offset " + offset + " on node " + partition.node() + "; check 'millrace status'");
        }
        received.position(at + size);
        return batch;
    }

    private void append(Batch batch) throws IOException {
        if (channel != null && !fits(chunks.getLast(), bytes, batch)) {
            closeChunk();
        }
        if (channel == null) {
            openChunk(batch);
        }
        out.write(
                batch.bytes().array(),
                batch.bytes().arrayOffset(),
                batch.bytes().limit());
        bytes += batch.bytes().limit();
        checksum = batch.extend(checksum);
        nextOffset = batch.nextOffset();
        lastCrc = batch.crc();
        copiedBytes.add(batch.bytes().limit());
    }

    /** A chunk becomes a segment, whose index has offsets relative to its base. */
    private static boolean fits(Chunk chunk, long bytes, Batch batch) {
        return bytes < CHUNK_BYTES && batch.nextOffset() - chunk.baseOffset() < Integer.MAX_VALUE;
    }

    private void openChunk(Batch first) throws IOException {
        if (chunks.isEmpty() || !fits(chunks.getLast(), chunks.getLast().bytes(), first)) {
            // Unique, so that it never overwrites a chunk of the previous backup.
            String name = "%s_%d_%d_%s.log"
                    .formatted(
                            partition.topicId(),
                            partition.index(),
                            first.baseOffset(),
                            UUID.randomUUID().toString().substring(0, 13));
            chunks.add(new Chunk("t" + name, first.baseOffset(), first.baseOffset(), 0, 0));
        }
        bytes = chunks.getLast().bytes();
        checksum = chunks.getLast().checksum();
        channel = PrivateFiles.open(directory.chunk(chunks.getLast()));
        channel.truncate(bytes).position(bytes);
        out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    }

    private void closeChunk() throws IOException {
        if (channel != null) {
            out.flush();
            channel.force(true);
            close();
            Chunk open = chunks.removeLast();
            chunks.add(new Chunk(open.name(), open.baseOffset(), nextOffset, bytes, checksum));
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
