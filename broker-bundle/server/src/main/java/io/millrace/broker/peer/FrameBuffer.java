package io.millrace.broker.peer;

import java.nio.ByteBuffer;

/**
 * A reusable direct buffer for frames. Records pass through it from a socket to a file. On the heap they would be
 * copied twice more, and each large frame would trigger garbage collection. Not thread-safe.
 */
public final class FrameBuffer {

    private static final int LEAST = 4 * 1024;
    /** Larger frames are rare, so their buffer is not retained. */
    private static final int MOST = 10 * 1024 * 1024;

    private ByteBuffer kept = ByteBuffer.allocateDirect(LEAST);

    ByteBuffer room(int bytes) {
        if (bytes > MOST) {
            return ByteBuffer.allocate(bytes);
        }
        if (bytes > kept.capacity()) {
            kept = ByteBuffer.allocateDirect(Math.clamp(2L * kept.capacity(), bytes, MOST));
        }
        return kept.clear().limit(bytes);
    }
}
