package io.millrace.broker.log.journal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open journal file, and the logs that depend on it. It is filled with zeros first, because overwriting allocated
 * blocks needs no file system transaction. Not thread-safe.
 */
final class JournalFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);
    private static final int ZERO_CHUNK_BYTES = 1024 * 1024;
    /** On macOS, O_DSYNC stops at the drive's cache. Only {@link FileChannel#force} flushes that. */
    private static final boolean DSYNC_NEEDS_FORCE =
            System.getProperty("os.name").startsWith("Mac");

    private final long number;
    private final long bytes;
    private final FileChannel channel;
    private final FrameBuilder emptyFrame = new FrameBuilder(FrameFormat.BLOCK_BYTES);
    private final Map<JournaledLog, Long> endOffsets = new HashMap<>();
    private long generation;
    private long sequence;
    private long position;
    private long unpaddedBytes;
    private boolean hasTruncations;

    private JournalFile(long number, long bytes, FileChannel channel) {
        this.number = number;
        this.bytes = bytes;
        this.channel = channel;
    }

    /** Returns a durable, empty file. A failure deletes it. */
    static JournalFile create(JournalDirectory directory, long number, long bytes, long generation) throws IOException {
        JournalFile file = null;
        try {
            preallocate(directory.file(number), bytes);
            file = new JournalFile(number, bytes, open(directory.file(number)));
            file.reset(generation);
            directory.register(number);
            return file;
        } catch (IOException e) {
            Utils.closeQuietly(file, "journal file");
            directory.delete(number);
            throw e;
        }
    }

    private static void preallocate(Path path, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(path, CREATE, TRUNCATE_EXISTING, WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(ZERO_CHUNK_BYTES, bytes));
            for (long position = 0; position < bytes; ) {
                zeros.clear().limit((int) Math.min(ZERO_CHUNK_BYTES, bytes - position));
                position += channel.write(zeros, position);
                // Commits would wait behind one large fsync.
                channel.force(false);
            }
            channel.force(true);
        }
    }

    /** Bypasses the page cache where it can, because the file is read only after a crash. */
    private static FileChannel open(Path path) throws IOException {
        if (Files.getFileStore(path).getBlockSize() <= FrameFormat.BLOCK_BYTES) {
            try {
                return FileChannel.open(path, WRITE, DSYNC, ExtendedOpenOption.DIRECT);
            } catch (IOException | UnsupportedOperationException e) {
                LOG.debug("{}: direct I/O is not available, using the page cache: {}", path, e.toString());
            }
        }
        return FileChannel.open(path, WRITE, DSYNC);
    }

    /**
     * Discards all frames at once, by writing a single block of the new generation. A larger first write could be torn,
     * and leave old records without the marker that truncated them.
     */
    void reset(long newGeneration) throws IOException {
        generation = newGeneration;
        sequence = 0;
        position = 0;
        unpaddedBytes = 0;
        hasTruncations = false;
        endOffsets.clear();
        append(emptyFrame);
    }

    /** Durable on return. */
    void append(FrameBuilder frame) throws IOException {
        ByteBuffer blocks = frame.build(generation, sequence);
        if (!hasRoom(blocks.remaining())) {
            throw new IllegalStateException("no room for " + blocks.remaining() + " bytes at position " + position);
        }
        while (blocks.hasRemaining()) {
            position += channel.write(blocks, position);
        }
        if (DSYNC_NEEDS_FORCE) {
            channel.force(false);
        }
        sequence++;
        unpaddedBytes += frame.length();
        hasTruncations |= frame.hasTruncations();
        endOffsets.putAll(frame.endOffsets());
    }

    /** Syncs the logs whose segments lack records that are in this file. */
    void syncLogs() {
        endOffsets.forEach((log, endOffset) -> {
            if (!log.isSynced(endOffset)) {
                log.sync();
            }
        });
    }

    boolean hasUnsyncedRecords() {
        return endOffsets.entrySet().stream().anyMatch(log -> !log.getKey().isSynced(log.getValue()));
    }

    boolean hasTruncations() {
        return hasTruncations;
    }

    boolean hasRoom(int frameBytes) {
        return bytes - position >= frameBytes;
    }

    boolean isHalfFull() {
        return position > bytes / 2;
    }

    long number() {
        return number;
    }

    long bytes() {
        return bytes;
    }

    long unpaddedBytes() {
        return unpaddedBytes;
    }

    int logCount() {
        return endOffsets.size();
    }

    /** An error loses nothing, because every write was synced. */
    @Override
    public void close() {
        Utils.closeQuietly(channel, "journal file");
    }
}
