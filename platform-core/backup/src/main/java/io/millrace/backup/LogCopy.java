package io.millrace.backup;

import io.millrace.backup.Manifest.Chunk;
import io.millrace.backup.Manifest.Log;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Copies one partition. It continues the previous copy if the log still has that copy's last batch and every record
 * since. Otherwise compaction may have removed a tombstone or a transaction marker that the old records need, or the
 * log has diverged, so it copies the whole log again.
 */
final class LogCopy {

    static final int CHUNK_BYTES = 8 << 20;
    /** Small chunks are merged when that makes each of them this much larger, which bounds how often it happens. */
    private static final int MERGE_FACTOR = 8;
    /** A copy may have this much more than twice the log's size before compacted records are dropped from it. */
    private static final long SLACK_BYTES = 1 << 20;

    /** Reads the partition in the snapshot. */
    interface Records {
        byte[] from(long offset) throws IOException;
    }

    private final Repository repository;
    private final Upload upload;
    private final Source.Partition partition;
    private final Records records;
    private final LongAdder copiedBytes;
    private final List<Chunk> chunks = new ArrayList<>();
    /** The batches after the last chunk. */
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

    private ByteBuffer received = ByteBuffer.allocate(0);
    private long pendingOffset;
    private long nextOffset;
    private int lastCrc;

    LogCopy(Repository repository, Upload upload, Source.Partition partition, Records records, LongAdder copiedBytes) {
        this.repository = repository;
        this.upload = upload;
        this.partition = partition;
        this.records = records;
        this.copiedBytes = copiedBytes;
    }

    /**
     * @param previous null if there is no earlier copy
     * @param trustsEpoch whether a log with the same leader epoch and end offset is taken as unchanged without a read
     */
    Log run(Log previous, boolean trustsEpoch) throws IOException {
        if (previous == null || !resume(previous, trustsEpoch) || !merge(previous)) {
            chunks.clear();
            pending.reset();
            received = ByteBuffer.allocate(0);
            nextOffset = partition.startOffset();
            for (Batch batch = next(nextOffset); batch != null; batch = next(nextOffset)) {
                append(batch);
            }
        }
        flush();
        Source.Remote remote = partition.remote().orElse(null);
        return new Log(
                partition.topic(),
                partition.topicId(),
                partition.index(),
                partition.leaderEpoch(),
                partition.startOffset(),
                partition.endOffset(),
                lastCrc,
                List.copyOf(chunks),
                remote == null
                        ? Optional.empty()
                        : Optional.of(new Manifest.Remote(
                                remote.url(),
                                remote.startOffset(),
                                remote.endOffset(),
                                upload.blob(remote.segments()))));
    }

    private boolean resume(Log previous, boolean trustsEpoch) throws IOException {
        previous.chunks().stream()
                .filter(chunk -> chunk.nextOffset() > partition.startOffset())
                .forEach(chunks::add);
        if (chunks.isEmpty()
                || previous.startOffset() > partition.startOffset()
                || chunks.stream().mapToLong(Chunk::bytes).sum() > 2 * partition.bytes() + SLACK_BYTES) {
            return false;
        }
        nextOffset = chunks.getLast().nextOffset();
        lastCrc = previous.lastCrc();
        if (trustsEpoch
                && previous.leaderEpoch() == partition.leaderEpoch()
                && previous.endOffset() == partition.endOffset()) {
            return true;
        }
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

    /**
     * Moves the last small chunks into the pending one, so that frequent runs do not add a chunk each.
     *
     * @return false if one of them is damaged
     */
    private boolean merge(Log previous) throws IOException {
        int first = chunks.size();
        long total = pending.size();
        long largest = 0;
        for (int i = chunks.size() - 1; i >= 0 && pending.size() > 0; i--) {
            total += chunks.get(i).bytes();
            largest = Math.max(largest, chunks.get(i).bytes());
            if (!fits(total, chunks.get(i).baseOffset(), nextOffset)) {
                break;
            }
            first = largest * MERGE_FACTOR <= total ? i : first;
        }
        List<Chunk> merged = chunks.subList(first, chunks.size());
        if (merged.isEmpty()) {
            return true;
        }
        byte[] newest = pending.toByteArray();
        pending.reset();
        try {
            for (Chunk chunk : merged) {
                pending.write(repository.read(previous, chunk));
            }
        } catch (Repository.DamagedException _) {
            upload.checkNotOvertaken();
            return false;
        }
        pending.write(newest);
        pendingOffset = merged.getFirst().baseOffset();
        merged.clear();
        return true;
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
                    + " at offset " + offset + " on node " + partition.node()
                    + "; read it with a consumer, so that the node copies it again from an in-sync replica."
                    + " Without one, restore the topic from an earlier backup");
        }
        received.position(at + size);
        return batch;
    }

    private void append(Batch batch) throws IOException {
        int size = batch.bytes().limit();
        if (!fits((long) pending.size() + size, pendingOffset, batch.nextOffset())) {
            flush();
        }
        if (pending.size() == 0) {
            pendingOffset = batch.baseOffset();
        }
        pending.write(batch.bytes().array(), batch.bytes().arrayOffset(), size);
        nextOffset = batch.nextOffset();
        lastCrc = batch.crc();
        copiedBytes.add(size);
    }

    /** A chunk must fit into a segment, whose index has offsets relative to its base. */
    private static boolean fits(long bytes, long baseOffset, long nextOffset) {
        return bytes <= CHUNK_BYTES && nextOffset - baseOffset < Integer.MAX_VALUE;
    }

    private void flush() throws IOException {
        if (pending.size() > 0) {
            ByteBuffer bytes = ByteBuffer.wrap(pending.toByteArray());
            pending.reset();
            int checksum = 0;
            for (int at = 0; at < bytes.limit(); ) {
                int size = Batch.size(bytes, at, bytes.limit() - at);
                checksum = new Batch(bytes.slice(at, size)).extend(checksum);
                at += size;
            }
            chunks.add(new Chunk(upload.put(bytes.array()), pendingOffset, nextOffset, bytes.limit(), checksum));
        }
    }
}
