package io.millrace.broker.peer;

import java.nio.ByteBuffer;

/**
 * Room for one frame after the other, outside the heap. Records go from a socket through it into a file: on the heap they would be copied twice more, and
 * each large frame would have the collector run. For one thread.
 */
public final class FrameBuffer {

    private static final int LEAST = 4 * 1024;
    /** A larger frame has a rare large batch, whose room is not kept. */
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
