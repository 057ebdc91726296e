package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The framing used in files and messages: length, CRC-32C, content. */
final class Frame {

    static final int HEADER = 2 * Integer.BYTES;

    private Frame() {
    }

    static ByteBuffer of(byte[] content) {
        return ByteBuffer.allocate(Math.addExact(HEADER, content.length)).putInt(content.length).putInt(crc(content)).put(content).flip();
    }

    /** Returns the content of the next frame, or null if the frame is incomplete or corrupt. */
    static byte[] next(ByteBuffer from) {
        if (from.remaining() < HEADER) {
            return null;
        }
        int length = from.getInt();
        int crc = from.getInt();
        // Reject length 0: some file systems leave zeros where a file grew but was not written, and zeros would parse
        // as a valid empty frame.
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
