package io.millrace.broker.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.kafka.common.network.TransferableChannel;

/**
 * The sending half of a TLS connection. File data is read into memory to be encrypted, so there is no zero-copy.
 *
 * @param progress runs after every write
 */
public record TlsOutput(TlsChannel channel, Runnable progress) implements TransferableChannel {

    private static final int CHUNK_BYTES = 128 * 1024;

    @Override
    public boolean hasPendingWrites() {
        return false;
    }

    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        if (count == 0) {
            return 0;
        }
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(count, CHUNK_BYTES));
        if (file.read(chunk, position) <= 0) {
            throw new IOException("the segment file ends at " + file.size() + ", before position " + position
                    + " of a response being sent");
        }
        return write(chunk.flip());
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long sent = channel.write(sources, offset, length);
        progress.run();
        return sent;
    }

    @Override
    public long write(ByteBuffer[] sources) throws IOException {
        return write(sources, 0, sources.length);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int sent = channel.write(source);
        progress.run();
        return sent;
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
