package io.millrace.backup;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** A record batch in Kafka's message format 2, from position 0 to the limit of the buffer. */
public record Batch(ByteBuffer bytes) {

    /** The base offset and the length of the rest. */
    public static final int PREFIX_BYTES = 12;

    private static final int HEADER_BYTES = 61;
    private static final int LENGTH = 8;
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int RECORD_COUNT = 57;

    /** Returns the size of the batch with this prefix, or -1 if it is impossible or more than is available. */
    public static int size(ByteBuffer prefix, int at, long available) {
        long size = available < HEADER_BYTES ? -1 : (long) prefix.getInt(at + LENGTH) + PREFIX_BYTES;
        return size < HEADER_BYTES || size > Math.min(available, Integer.MAX_VALUE) ? -1 : (int) size;
    }

    public long baseOffset() {
        return bytes.getLong(0);
    }

    public long nextOffset() {
        return baseOffset() + bytes.getInt(LAST_OFFSET_DELTA) + 1;
    }

    public int crc() {
        return bytes.getInt(CRC);
    }

    /** Whether compaction has removed none of its records. */
    public boolean isWhole() {
        return bytes.getInt(RECORD_COUNT) == bytes.getInt(LAST_OFFSET_DELTA) + 1;
    }

    public boolean isValid() {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(ATTRIBUTES, bytes.limit() - ATTRIBUTES));
        return (int) crc.getValue() == crc();
    }

    /**
     * Extends the checksum of a file by this batch. It covers the header fields that the batch's own CRC leaves out,
     * and that CRC. Unlike a digest, it can be continued without reading the file again.
     */
    public int extend(int checksum) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, checksum));
        crc.update(bytes.slice(0, ATTRIBUTES));
        return (int) crc.getValue();
    }
}
