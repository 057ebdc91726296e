package io.millrace.broker.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A log as it was at one moment. It has its own handles of the segment files, and the log only ever appends to,
 * replaces or unlinks a file that has committed records. So it stays readable through retention, compaction, deletion
 * and leader changes, and delays none of them. Thread-safe.
 */
public final class LogSnapshot implements AutoCloseable {

    /** Positions in a batch of message format 2. */
    private static final int LENGTH = 8;

    private static final int MAGIC = 16;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int HEADER_BYTES = LAST_OFFSET_DELTA + Integer.BYTES;
    private static final int LOG_OVERHEAD = LENGTH + Integer.BYTES;

    private static final class OpenSegment {
        final Segment segment;
        final FileChannel channel;
        int bytes;
        long endOffset;

        OpenSegment(Segment segment) throws IOException {
            this.segment = segment;
            measure();
            this.channel = FileChannel.open(segment.logFile());
        }

        void measure() {
            bytes = segment.bytes();
            endOffset = segment.endOffset();
        }
    }

    private final SegmentedLog log;
    private final LogLocks locks;
    private final Segments segments;
    private final List<OpenSegment> files = new ArrayList<>();
    private final long startOffset;
    private long endOffset;
    /** Where the last read ended, so that the next one need not search. */
    private long nextOffset = -1;

    private int nextPosition;
    private OpenSegment nextFile;

    LogSnapshot(SegmentedLog log, LogLocks locks, Segments segments) {
        this.log = log;
        this.locks = locks;
        this.segments = segments;
        this.startOffset = log.startOffset();
    }

    /** Opens the log's files, and subjects its appends to the pause from now on. {@link #cut} must follow. */
    public static LogSnapshot prepare(PartitionLog log, AppendPause pause) throws IOException {
        if (!(log instanceof SegmentedLog online) || !log.isOnline()) {
            throw new IOException("partition " + log.topicPartition() + " is offline");
        }
        LogSnapshot snapshot = online.snapshot(pause);
        try {
            snapshot.openNewSegments();
            return snapshot;
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    private synchronized void openNewSegments() throws IOException {
        locks.renaming().lock();
        try {
            // A segment is measured again once its successor exists, because only then is its size final.
            for (Segment segment : List.copyOf(segments.all())) {
                if (!files.isEmpty()
                        && segment.baseOffset() <= files.getLast().segment.baseOffset()) {
                    continue;
                }
                if (!files.isEmpty()) {
                    files.getLast().measure();
                }
                files.add(new OpenSegment(segment));
            }
        } finally {
            locks.renaming().unlock();
        }
    }

    /** Fixes the end of the snapshot at the log's current end. */
    public synchronized void cut() throws IOException {
        while (!measureActiveSegment()) {
            int known = files.size();
            openNewSegments();
            for (int i = known; i <= files.size(); i++) {
                boolean isBroken = i == files.size()
                        ? i == known
                        : files.get(i - 1).endOffset != files.get(i).segment.baseOffset();
                if (isBroken) {
                    throw new IOException("the log of " + log.topicPartition() + " changed during the snapshot");
                }
            }
        }
    }

    private boolean measureActiveSegment() {
        locks.appending().lock();
        try {
            if (segments.active() != files.getLast().segment) {
                return false;
            }
            files.getLast().measure();
            endOffset = log.endOffset();
            return true;
        } finally {
            locks.appending().unlock();
        }
    }

    public long startOffset() {
        return startOffset;
    }

    public synchronized long endOffset() {
        return endOffset;
    }

    public synchronized long bytes() {
        return files.stream().mapToLong(file -> file.bytes).sum();
    }

    /**
     * Returns whole batches from the first that ends after the offset; at least one, unless there is none.
     *
     * @throws IOException also if a batch is corrupt. If that is still in the log, the log is marked as damaged.
     */
    public synchronized byte[] read(long offset, int maxBytes) throws IOException {
        try {
            return find(offset, maxBytes);
        } catch (ClosedChannelException e) {
            // After an interrupt, a read would also close the log's own file.
            throw e;
        } catch (IOException e) {
            if (log.isOnline()) {
                // A read of the log may end before a damaged batch, which only the following read reports.
                long next = log.replica().verify(offset, maxBytes).nextOffset();
                log.replica().verify(next, ValidBatches.VERIFY_BYTES);
            }
            throw e;
        }
    }

    private byte[] find(long offset, int maxBytes) throws IOException {
        for (OpenSegment file : files) {
            if (file.endOffset > offset) {
                boolean continues = offset == nextOffset && file == nextFile;
                int position = continues ? nextPosition : positionBefore(file, offset);
                while (position < file.bytes) {
                    ByteBuffer header = read(file, position, HEADER_BYTES);
                    int size = size(file, header, 0, position);
                    if (continues || nextOffset(header, 0) > offset) {
                        return requireValid(readBatches(file, position, Math.max(size, maxBytes)), offset, file);
                    }
                    position += size;
                }
            }
        }
        return new byte[0];
    }

    private byte[] requireValid(byte[] batches, long offset, OpenSegment file) throws IOException {
        ValidBatches valid = ValidBatches.of(ByteBuffer.wrap(batches), offset, file.endOffset);
        if (valid.bytes() < batches.length) {
            throw new IOException("partition " + log.topicPartition() + " has a corrupt batch at offset "
                    + valid.nextOffset() + "; see 'millrace status'");
        }
        return batches;
    }

    /** A segment that has left the log has no index any more. */
    private int positionBefore(OpenSegment file, long offset) {
        if (offset <= file.segment.baseOffset()) {
            return 0;
        }
        locks.renaming().lock();
        try {
            return log.isOnline() && segments.all().contains(file.segment) ? file.segment.positionBefore(offset) : 0;
        } finally {
            locks.renaming().unlock();
        }
    }

    private byte[] readBatches(OpenSegment file, int position, int maxBytes) throws IOException {
        ByteBuffer bytes = read(file, position, Math.min(maxBytes, file.bytes - position));
        int whole = 0;
        while (bytes.limit() - whole >= HEADER_BYTES) {
            int size = size(file, bytes, whole, position + whole);
            if (size > bytes.limit() - whole) {
                break;
            }
            nextOffset = nextOffset(bytes, whole);
            whole += size;
        }
        nextFile = file;
        nextPosition = position + whole;
        byte[] batches = new byte[whole];
        bytes.get(0, batches);
        return batches;
    }

    private int size(OpenSegment file, ByteBuffer bytes, int at, int position) throws IOException {
        long size = (long) bytes.getInt(at + LENGTH) + LOG_OVERHEAD;
        if (size < HEADER_BYTES || size > file.bytes - position || bytes.get(at + MAGIC) != 2) {
            throw new IOException("segment " + file.segment.baseOffset() + " of " + log.topicPartition()
                    + " has a damaged batch, or one in a message format before 2, at byte " + position);
        }
        return (int) size;
    }

    private static long nextOffset(ByteBuffer bytes, int at) {
        return bytes.getLong(at) + bytes.getInt(at + LAST_OFFSET_DELTA) + 1;
    }

    private ByteBuffer read(OpenSegment file, int position, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            if (file.channel.read(bytes, position + bytes.position()) < 0) {
                throw new EOFException(
                        "segment " + file.segment.baseOffset() + " of " + log.topicPartition() + " was truncated");
            }
        }
        return bytes.flip();
    }

    @Override
    public synchronized void close() {
        for (OpenSegment file : files) {
            try {
                file.channel.close();
            } catch (IOException _) {
                // It was only read.
            }
        }
    }
}
