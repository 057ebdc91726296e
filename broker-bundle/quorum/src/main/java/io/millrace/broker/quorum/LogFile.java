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
 * The entries behind the snapshot, in one file. It only grows until it is replaced: a frame is a {@link Stretch}, and one that begins before the end makes
 * void what was there. Each append is one frame and synced before the next, so a crash leaves at most one that is torn, at the end. Every frame begins with
 * a mark that no other file has: where it is found behind a damaged frame, that one was once whole.
 */
final class LogFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogFile.class);
    /** Of a frame when the file is written as a whole. */
    private static final int FRAME_SIZE = 16 << 20;

    /**
     * What a file has.
     *
     * @param end     of its last intact record, in bytes
     * @param isWhole whether nothing follows that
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

    /** Goes on where the file ends. */
    static LogFile open(Path file, long mark, Channels channels) throws IOException {
        FileChannel channel = channels.open(file, StandardOpenOption.WRITE);
        channel.position(channel.size());
        return new LogFile(file, channel, mark);
    }

    /** Puts these entries, and no others, in the place of what the file had. After a crash there is the old file or the new one. */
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

    /** Durable when it returns. If it fails the file is as before, or {@link #isDoubtful}. */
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

    /** Whether what can be read may be in memory only, though it was synced: then the file is to be replaced. */
    boolean isDoubtful() {
        return isDoubtful;
    }

    /** Changes nothing. @throws IOException if more than the last record is damaged */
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
            throw new IOException(file + ": the record at byte " + start + " is none of this release", unreadable);
        }
    }

    private static void requireLast(Path file, ByteBuffer content, int start, long mark) throws IOException {
        for (int at = start + Frame.HEADER + 1; at + Long.BYTES <= content.limit(); at++) {
            if (content.getLong(at) == mark) {
                throw damaged(file, start);
            }
        }
    }

    /** Removes the damaged last record, which begins at that byte. */
    static void cutOff(Path file, int start) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        int left = content.limit() - start;
        if (left >= Frame.HEADER && content.getInt(start) == left - Frame.HEADER) {
            Path copy = file.resolveSibling(file.getFileName() + ".damaged");
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            LOG.error("{}: the last record, at byte {}, is complete but has a wrong CRC; it is cut off. Unless power failed, check the disk."
                    + " The file as it was is {}", file, start, copy);
        } else {
            LOG.warn("{}: torn record at byte {}; cut off", file, start);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(start);
            channel.force(true);
        }
    }

    private static IOException damaged(Path file, int start) {
        return new IOException(file + ": the record at byte " + start + " is damaged, and others followed it; " + Store.MEND);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException harmless) {
            LOG.debug("closing {}: {}", file, harmless.toString());
        }
    }
}
