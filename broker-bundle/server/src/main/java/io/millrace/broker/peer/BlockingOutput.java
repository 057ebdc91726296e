package io.millrace.broker.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.network.TransferableChannel;

/** A channel for Kafka's send classes, on which each write blocks until all its bytes are sent. */
record BlockingOutput(SocketChannel channel) implements TransferableChannel {

    private static final int MAX_TRANSFER = 1024 * 1024;
    private static final int BLOCKING_WRITE_BYTES = 16 * 1024;

    @Override
    public boolean hasPendingWrites() {
        return false;
    }

    /**
     * On a full socket {@code transferTo} may return 0 without blocking. A small ordinary write then blocks instead.
     */
    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        long sent = file.transferTo(position, Math.min(count, MAX_TRANSFER), channel);
        if (sent > 0 || count == 0) {
            return sent;
        }
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(count, BLOCKING_WRITE_BYTES));
        return file.read(chunk, position) <= 0 ? 0 : write(chunk.flip());
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long written = 0;
        for (int index = offset; index < offset + length; index++) {
            written += write(sources[index]);
        }
        return written;
    }

    @Override
    public long write(ByteBuffer[] sources) throws IOException {
        return write(sources, 0, sources.length);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int written = 0;
        while (source.hasRemaining()) {
            written += channel.write(source);
        }
        return written;
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
