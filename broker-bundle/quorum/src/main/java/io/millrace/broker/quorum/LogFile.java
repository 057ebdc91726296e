package io.millrace.broker.quorum;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the log entries after the snapshot. It is append-only until it is replaced. Each frame holds an
 * {@link EntryBatch}; a batch that starts before the end of the log supersedes the entries from there on.
 *
 * <p>Each append writes one frame and syncs it, so a crash can tear only the last frame. Every frame starts with a
 * marker that is unique to the file. If the marker occurs after a damaged frame, that frame is corrupt, not torn.
 */
final class LogFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogFile.class);
    /** The frame size used when the whole file is rewritten. */
    private static final int FRAME_SIZE = 16 << 20;

    /**
     * The content of a log file.
     *
     * @param end the byte position after the last intact record
     * @param isIntact whether the file ends at that position
     */
    record Content(EntryBatch entries, long marker, int end, boolean isIntact) {}

    private final Path file;
    private final FileChannel channel;
    private final long marker;
    private boolean isSuspect;

    private LogFile(Path file, FileChannel channel, long marker) {
        this.file = file;
        this.channel = channel;
        this.marker = marker;
    }

    /** Opens the file for appending. */
    static LogFile open(Path file, long marker, FileOpener opener) throws IOException {
        FileChannel channel = opener.open(file, StandardOpenOption.WRITE);
        channel.position(channel.size());
        return new LogFile(file, channel, marker);
    }

    /** Atomically replaces the file's content with these entries. A crash leaves the old file or the new one. */
    static LogFile replace(Path file, EntryBatch batch, long marker, FileOpener opener) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".tmp");
        FileChannel channel = opener.open(
                next, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        LogFile written = new LogFile(file, channel, marker);
        try {
            int from = 0;
            int size = 0;
            for (int to = 0; to < batch.entries().size(); to++) {
                size += batch.entries().get(to).bytes().length;
                if (size > FRAME_SIZE) {
                    written.write(slice(batch, from, to + 1));
                    from = to + 1;
                    size = 0;
                }
            }
            written.write(slice(batch, from, batch.entries().size()));
            channel.force(true);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            DurableFile.syncFolder(file.getParent());
            return written;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static EntryBatch slice(EntryBatch batch, int from, int to) {
        return new EntryBatch(
                batch.prevLogIndex() + from,
                from == 0 ? batch.prevLogTerm() : batch.entries().get(from - 1).term(),
                batch.entries().subList(from, to));
    }

    private void write(EntryBatch batch) throws IOException {
        ByteBuffer frame = Frame.of(Encoding.bytes(to -> {
            to.writeLong(marker);
            Encoding.write(to, batch);
        }));
        while (frame.hasRemaining()) {
            channel.write(frame);
        }
    }

    /** Appends and syncs. After a failure the file is unchanged, or {@link #isSuspect} is true. */
    void append(EntryBatch batch) throws IOException {
        long before = channel.position();
        isSuspect = true;
        try {
            write(batch);
        } catch (IOException e) {
            channel.truncate(before);
            isSuspect = false;
            throw e;
        }
        channel.force(true);
        isSuspect = false;
    }

    /**
     * Returns whether a write or fsync failed in a way that may have left readable data only in the page cache, even
     * after a later fsync. The file must then be replaced.
     */
    boolean isSuspect() {
        return isSuspect;
    }

    /**
     * Reads the file without modifying it.
     *
     * @throws IOException if a record other than the last is damaged
     */
    static Content read(Path file) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        byte[] first = Frame.next(content);
        if (first == null || first.length < Long.BYTES) {
            throw damaged(file, 0);
        }
        long marker = ByteBuffer.wrap(first).getLong();
        EntryBatch base = decodeBatch(file, first, 0);
        List<Entry> entries = new ArrayList<>(base.entries());
        int end = content.position();
        while (content.hasRemaining()) {
            int start = content.position();
            byte[] frame = Frame.next(content);
            if (frame == null) {
                requireLast(file, content, start, marker);
                break;
            }
            EntryBatch next = decodeBatch(file, frame, start);
            long retained = next.prevLogIndex() - base.prevLogIndex();
            if (retained < 0 || retained > entries.size()) {
                throw damaged(file, start);
            }
            entries.subList((int) retained, entries.size()).clear();
            entries.addAll(next.entries());
            end = content.position();
        }
        return new Content(
                new EntryBatch(base.prevLogIndex(), base.prevLogTerm(), entries), marker, end, end == content.limit());
    }

    private static EntryBatch decodeBatch(Path file, byte[] frame, int start) throws IOException {
        try {
            return Encoding.readBatch(ByteBuffer.wrap(frame).position(Long.BYTES));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException(
                    file + ": the record at byte " + start + " has a format that this release cannot read", e);
        }
    }

    private static void requireLast(Path file, ByteBuffer content, int start, long marker) throws IOException {
        for (int position = start + Frame.HEADER_SIZE + 1; position + Long.BYTES <= content.limit(); position++) {
            if (content.getLong(position) == marker) {
                throw damaged(file, start);
            }
        }
    }

    /** Truncates the damaged last record, which starts at that byte position. */
    static void truncateTail(Path file, int start) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        int remaining = content.limit() - start;
        if (remaining >= Frame.HEADER_SIZE && content.getInt(start) == remaining - Frame.HEADER_SIZE) {
            Path copy = file.resolveSibling(file.getFileName() + ".damaged");
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            LOG.error(
                    "{}: the last record, at byte {}, is complete but has a wrong CRC; truncating it. Check the disk"
                            + " unless there was a power failure. The original file is saved as {}",
                    file,
                    start,
                    copy);
        } else {
            LOG.warn("{}: torn record at byte {}; truncating it", file, start);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(start);
            channel.force(true);
        }
    }

    private static IOException damaged(Path file, int start) {
        return new IOException(file + ": the record at byte " + start + " is damaged, and it is not the last record; "
                + Store.REPAIR_HINT);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("cannot close {}: {}", file, e.toString());
        }
    }
}
