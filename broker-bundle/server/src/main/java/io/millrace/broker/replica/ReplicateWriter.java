package io.millrace.broker.replica;

import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * Writes {@link ReplicateRequest}s to a follower's connection. A small request is copied together and sent with one
 * write, so that the follower wakes once. The records of a large one go from the segments to the socket without a copy.
 * Not thread-safe.
 */
final class ReplicateWriter {

    static final int MAX_COPIED_BYTES = 32 * 1024;

    private final PeerStream stream;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_COPIED_BYTES);

    ReplicateWriter(PeerStream stream) {
        this.stream = stream;
    }

    /**
     * @param records those of the request's parts, in order
     * @param bytes their total size
     */
    void write(ReplicateRequest request, List<Records> records, int bytes) throws IOException {
        ByteBuffer header = request.header();
        if (header.remaining() + (long) bytes <= MAX_COPIED_BYTES) {
            buffer.clear().put(header);
            for (Records part : records) {
                copy(part);
            }
            stream.write(buffer.flip());
        } else {
            stream.write(header, bytes, channel -> {
                for (Records part : records) {
                    transfer(part, channel);
                }
            });
        }
    }

    private void copy(Records records) throws IOException {
        int size = records.sizeInBytes();
        ByteBuffer target = buffer.slice(buffer.position(), size);
        switch (records) {
            case FileRecords file -> file.readInto(target, 0);
            case MemoryRecords memory -> target.put(memory.buffer()).flip();
            default -> throw new IllegalArgumentException("cannot replicate " + records.getClass());
        }
        if (target.remaining() < size) {
            throw truncated();
        }
        buffer.position(buffer.position() + size);
    }

    private static void transfer(Records records, TransferableChannel channel) throws IOException {
        int size = records.sizeInBytes();
        for (int written = 0; written < size; ) {
            int more = records.writeTo(channel, written, size - written);
            if (more <= 0) {
                throw truncated();
            }
            written += more;
        }
    }

    /** The connection must close, because the follower would misread the following bytes as records. */
    private static IOException truncated() {
        return new IOException("the segment was truncated while its records were being sent");
    }
}
