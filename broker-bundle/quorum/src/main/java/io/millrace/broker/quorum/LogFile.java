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
    record Content(Stretch entries, long mark, int end, boolean isWhole) {
    }

    private final Path file;
    private final FileChannel channel;
    private final long mark;
    private boolean isDoubtful;

    private LogFile(Path file, FileChannel channel, long mark) {
        this.file = file;
        this.channel = channel;
        this.mark = mark;
    }

    /** Opens the file for appending. */
    static LogFile open(Path file, long mark, Channels channels) throws IOException {
        FileChannel channel = channels.open(file, StandardOpenOption.WRITE);
        channel.position(channel.size());
        return new LogFile(file, channel, mark);
    }

    /** Atomically replaces the file's content with these entries. A crash leaves the old file or the new one. */
    static LogFile replace(Path file, Stretch whole, long mark, Channels channels) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".tmp");
        FileChannel channel = channels.open(next, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        LogFile written = new LogFile(file, channel, mark);
        try {
            int from = 0;
            int size = 0;
            for (int to = 0; to < whole.entries().size(); to++) {
                size += whole.entries().get(to).bytes().length;
                if (size > FRAME_SIZE) {
                    written.write(part(whole, from, to + 1));
                    from = to + 1;
                    size = 0;
                }
            }
            written.write(part(whole, from, whole.entries().size()));
            channel.force(true);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            DurableFile.syncFolder(file.getParent());
            return written;
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    private static Stretch part(Stretch whole, int from, int to) {
        return new Stretch(whole.previous() + from, from == 0 ? whole.previousTerm() : whole.entries().get(from - 1).term(), whole.entries().subList(from, to));
    }

    private void write(Stretch stretch) throws IOException {
        ByteBuffer frame = Frame.of(Encoding.bytes(to -> {
            to.writeLong(mark);
            Encoding.write(to, stretch);
        }));
        while (frame.hasRemaining()) {
            channel.write(frame);
        }
    }

    /** Appends and syncs. After a failure the file is unchanged, or {@link #isSuspect} is true. */
    void append(Stretch stretch) throws IOException {
        long before = channel.position();
        isDoubtful = true;
        try {
            write(stretch);
        } catch (IOException refused) {
            channel.truncate(before);
            isDoubtful = false;
            throw refused;
        }
        channel.force(true);
        isDoubtful = false;
    }

    /**
     * Returns whether a write or fsync failed in a way that may have left readable data only in the page cache, even
     * after a later fsync. The file must then be replaced.
     */
    boolean isDoubtful() {
        return isDoubtful;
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
        long mark = ByteBuffer.wrap(first).getLong();
        Stretch base = stretch(file, first, 0);
        List<Entry> entries = new ArrayList<>(base.entries());
        int end = content.position();
        while (content.hasRemaining()) {
            int start = content.position();
            byte[] frame = Frame.next(content);
            if (frame == null) {
                requireLast(file, content, start, mark);
                break;
            }
            Stretch next = stretch(file, frame, start);
            long kept = next.previous() - base.previous();
            if (kept < 0 || kept > entries.size()) {
                throw damaged(file, start);
            }
            entries.subList((int) kept, entries.size()).clear();
            entries.addAll(next.entries());
            end = content.position();
        }
        return new Content(new Stretch(base.previous(), base.previousTerm(), entries), mark, end, end == content.limit());
    }

    private static Stretch stretch(Path file, byte[] frame, int start) throws IOException {
        try {
            return Encoding.stretch(ByteBuffer.wrap(frame).position(Long.BYTES));
        } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
            throw new IOException(file + ": the record at byte " + start + " has a format that this release cannot read", unreadable);
        }
    }

    private static void requireLast(Path file, ByteBuffer content, int start, long mark) throws IOException {
        for (int at = start + Frame.HEADER + 1; at + Long.BYTES <= content.limit(); at++) {
            if (content.getLong(at) == mark) {
                throw damaged(file, start);
            }
        }
    }

    /** Truncates the damaged last record, which starts at that byte position. */
    static void cutOff(Path file, int start) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        int left = content.limit() - start;
        if (left >= Frame.HEADER && content.getInt(start) == left - Frame.HEADER) {
            Path copy = file.resolveSibling(file.getFileName() + ".damaged");
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            LOG.error("{}: the last record, at byte {}, is complete but has a wrong CRC; truncating it. Check the disk unless there was a power failure."
                    + " The original file is saved as {}", file, start, copy);
        } else {
            LOG.warn("{}: torn record at byte {}; truncating it", file, start);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(start);
            channel.force(true);
        }
    }

    private static IOException damaged(Path file, int start) {
        return new IOException(file + ": the record at byte " + start + " is damaged, and it is not the last record; " + Store.MEND);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException harmless) {
            LOG.debug("cannot close {}: {}", file, harmless.toString());
        }
    }
}
