package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Bytes with their length and CRC-32C before them, as they are in files and messages. */
final class Frame {

    static final int HEADER = 2 * Integer.BYTES;

    private Frame() {
    }

    static ByteBuffer of(byte[] content) {
        return ByteBuffer.allocate(Math.addExact(HEADER, content.length)).putInt(content.length).putInt(crc(content)).put(content).flip();
    }

    /** @return null if there is no whole frame */
    static byte[] next(ByteBuffer from) {
        if (from.remaining() < HEADER) {
            return null;
        }
        int length = from.getInt();
        int crc = from.getInt();
        // Zeros, which is what some file systems have where a file grew and nothing was written, would be a frame of nothing.
        if (length <= 0 || length > from.remaining()) {
            return null;
        }
        byte[] content = new byte[length];
        from.get(content);
        return crc(content) == crc ? content : null;
    }

    private static int crc(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
