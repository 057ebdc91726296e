package io.millrace.broker.log.journal;

import static io.millrace.broker.log.journal.FrameFormat.BLOCK_BYTES;
import static io.millrace.broker.log.journal.FrameFormat.ENTRY_HEADER_BYTES;
import static io.millrace.broker.log.journal.FrameFormat.HEADER_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Collects the entries of one frame in a reusable buffer that is aligned for direct I/O. Not thread-safe. */
final class FrameBuilder {

    private final ByteBuffer buffer;
    private final Map<JournaledLog, Long> endOffsets = new HashMap<>();
    private int entryCount;
    private boolean hasTruncations;

    /** @param capacity in bytes, a multiple of the block size */
    FrameBuilder(int capacity) {
        buffer = ByteBuffer.allocateDirect(capacity + BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .slice(0, capacity);
        clear();
    }

    /** Adds an entry, or returns false if it does not fit. A failure of the source leaves the frame unchanged. */
    boolean add(JournaledLog log, long baseOffset, long endOffset, int bytes, Journal.Source source)
            throws IOException {
        if (buffer.remaining() < ENTRY_HEADER_BYTES + bytes) {
            return false;
        }
        ByteBuffer batches = buffer.slice(buffer.position() + ENTRY_HEADER_BYTES, bytes);
        source.readInto(batches);
        if (batches.remaining() != bytes) {
            throw new IOException("could read only " + batches.remaining() + " of " + bytes + " bytes of a log");
        }
        endOffsets.put(log, endOffset);
        buffer.putLong(log.topicId().getMostSignificantBits())
                .putLong(log.topicId().getLeastSignificantBits())
                .putInt(log.partition())
                .putInt(bytes)
                .putLong(baseOffset)
                .putLong(endOffset);
        buffer.position(buffer.position() + bytes);
        entryCount++;
        hasTruncations |= bytes == 0;
        return true;
    }

    /** Returns the padded frame, which is valid until the builder changes. */
    ByteBuffer build(long generation, long sequence) {
        buffer.putInt(FrameFormat.MAGIC_OFFSET, FrameFormat.MAGIC)
                .putInt(FrameFormat.LENGTH_OFFSET, length())
                .putInt(FrameFormat.ENTRY_COUNT_OFFSET, entryCount)
                .putLong(FrameFormat.GENERATION_OFFSET, generation)
                .putLong(FrameFormat.SEQUENCE_OFFSET, sequence);
        buffer.putInt(FrameFormat.CRC_OFFSET, FrameFormat.checksum(buffer, length()));
        return buffer.slice(0, FrameFormat.padded(length()));
    }

    void clear() {
        buffer.clear().position(HEADER_BYTES);
        endOffsets.clear();
        entryCount = 0;
        hasTruncations = false;
    }

    boolean isEmpty() {
        return entryCount == 0;
    }

    int length() {
        return buffer.position();
    }

    boolean hasTruncations() {
        return hasTruncations;
    }

    /** Returns the end offset of each log's last entry. */
    Map<JournaledLog, Long> endOffsets() {
        return endOffsets;
    }
}
