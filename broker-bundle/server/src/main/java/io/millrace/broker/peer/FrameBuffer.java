package io.millrace.broker.peer;

import java.nio.ByteBuffer;

/**
 * A reusable direct buffer for frames. Records pass through it from a socket to a file. On the heap they would be
 * copied twice more, and each large frame would trigger garbage collection. Not thread-safe.
 */
public final class FrameBuffer {

    private static final int INITIAL_BYTES = 4 * 1024;
    /** Larger frames are rare, so their buffer is not retained. */
    private static final int MAX_RETAINED_BYTES = 10 * 1024 * 1024;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(INITIAL_BYTES);

    ByteBuffer reserve(int bytes) {
        if (bytes > MAX_RETAINED_BYTES) {
            return ByteBuffer.allocate(bytes);
        }
        if (bytes > buffer.capacity()) {
            buffer = ByteBuffer.allocateDirect(Math.clamp(2L * buffer.capacity(), bytes, MAX_RETAINED_BYTES));
        }
        return buffer.clear().limit(bytes);
    }
}
