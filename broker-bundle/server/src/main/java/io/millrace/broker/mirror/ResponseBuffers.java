package io.millrace.broker.mirror;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;

/**
 * Two direct buffers for fetch responses, so that records go from the socket to the log without a copy or garbage. One
 * is being appended while the other is filled. Confined to one thread.
 */
final class ResponseBuffers implements MemoryPool {

    private static final int MIN_BYTES = 64 << 10;
    private static final int MAX_BYTES = 9 << 20;
    private static final int STEP_BYTES = 1 << 20;

    private final ByteBuffer[] buffers = new ByteBuffer[2];
    private int filling;

    /** Keeps the last response intact until the next call. */
    void swap() {
        filling ^= 1;
    }

    @Override
    public ByteBuffer tryAllocate(int bytes) {
        if (bytes < MIN_BYTES || bytes > MAX_BYTES) {
            return ByteBuffer.allocate(bytes);
        }
        if (buffers[filling] == null || buffers[filling].capacity() < bytes) {
            buffers[filling] = ByteBuffer.allocateDirect(Math.ceilDiv(bytes, STEP_BYTES) * STEP_BYTES);
        }
        return buffers[filling].slice(0, bytes);
    }

    @Override
    public void release(ByteBuffer buffer) {
        // Kafka's client does not release responses.
    }

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
