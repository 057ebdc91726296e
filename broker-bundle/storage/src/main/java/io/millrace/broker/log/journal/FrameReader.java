package io.millrace.broker.log.journal;

import static io.millrace.broker.log.journal.FrameFormat.BLOCK_BYTES;
import static io.millrace.broker.log.journal.FrameFormat.HEADER_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** Reads the valid frames of a file's current generation. It skips damage, because a log may need what follows. */
final class FrameReader implements AutoCloseable {

    /** Larger than any frame. */
    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    record Frame(long generation, long sequence, List<JournalEntry> entries) {}

    private final Path file;
    private final FileChannel channel;
    private final long size;
    private final ByteBuffer window;
    private long windowStart;
    private long position;
    /** Null before the first frame. */
    private Frame previous;

    FrameReader(Path file) throws IOException {
        this.file = file;
        this.channel = FileChannel.open(file);
        this.size = channel.size();
        this.window =
                ByteBuffer.allocateDirect((int) Math.min(size, WINDOW_BYTES)).limit(0);
    }

    Optional<Frame> next() throws IOException {
        for (; position + HEADER_BYTES <= size; position += BLOCK_BYTES) {
            ByteBuffer header = peek(HEADER_BYTES);
            if (!canFollow(header)) {
                continue;
            }
            int length = header.getInt(FrameFormat.LENGTH_OFFSET);
            ByteBuffer frame = peek(length);
            if (frame.getInt(FrameFormat.CRC_OFFSET) == FrameFormat.checksum(frame, length)) {
                previous = parse(frame);
                position += FrameFormat.padded(length);
                return Optional.of(previous);
            }
        }
        return Optional.empty();
    }

    private boolean canFollow(ByteBuffer header) {
        int length = header.getInt(FrameFormat.LENGTH_OFFSET);
        if (header.getInt(FrameFormat.MAGIC_OFFSET) != FrameFormat.MAGIC
                || length < HEADER_BYTES
                || length > Math.min(window.capacity(), size - position)) {
            return false;
        }
        return previous == null
                || (header.getLong(FrameFormat.GENERATION_OFFSET) == previous.generation()
                        && header.getLong(FrameFormat.SEQUENCE_OFFSET) > previous.sequence());
    }

    /** Returns the bytes at the position. They are valid until the next call. */
    private ByteBuffer peek(int bytes) throws IOException {
        if (position + bytes > windowStart + window.limit()) {
            windowStart = position;
            window.clear().limit((int) Math.min(window.capacity(), size - position));
            Utils.readFullyOrFail(channel, window, position, file.toString());
        }
        return window.slice((int) (position - windowStart), bytes);
    }

    private Frame parse(ByteBuffer frame) {
        List<JournalEntry> entries = new ArrayList<>();
        frame.position(HEADER_BYTES);
        for (int left = frame.getInt(FrameFormat.ENTRY_COUNT_OFFSET); left > 0; left--) {
            Uuid topicId = new Uuid(frame.getLong(), frame.getLong());
            int partition = frame.getInt();
            int bytes = frame.getInt();
            long baseOffset = frame.getLong();
            long endOffset = frame.getLong();
            entries.add(new JournalEntry(
                    topicId, partition, baseOffset, endOffset, file, position + frame.position(), bytes));
            frame.position(frame.position() + bytes);
        }
        return new Frame(
                frame.getLong(FrameFormat.GENERATION_OFFSET), frame.getLong(FrameFormat.SEQUENCE_OFFSET), entries);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
