package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The framing used in files and messages: length, CRC-32C, content. */
final class Frame {

    static final int HEADER_SIZE = 2 * Integer.BYTES;

    private Frame() {}

    static ByteBuffer of(byte[] content) {
        return ByteBuffer.allocate(Math.addExact(HEADER_SIZE, content.length))
                .putInt(content.length)
                .putInt(crc(content))
                .put(content)
                .flip();
    }

    /** Returns the content of the next frame, or null if the frame is incomplete or corrupt. */
    static byte[] next(ByteBuffer in) {
        if (in.remaining() < HEADER_SIZE) {
            return null;
        }
        int length = in.getInt();
        int crc = in.getInt();
        // Reject length 0: some file systems leave zeros where a file grew but was not written, and zeros would parse
        // as a valid empty frame.
        if (length <= 0 || length > in.remaining()) {
            return null;
        }
        byte[] content = new byte[length];
        in.get(content);
        return crc(content) == crc ? content : null;
    }

    private static int crc(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
