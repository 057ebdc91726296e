package io.millrace.sql.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/**
 * The bytes from a client. The session's thread reads them itself. Only while it is busy for long, another thread reads
 * a little ahead, so that the end of the connection is noticed even while a subscription waits for rows.
 */
final class Inbox extends InputStream {

    private static final int CHUNK_BYTES = 1024;
    private static final int MAX_CHUNKS = 64;

    private final InputStream in;
    private final Runnable onEnd;
    // These fields are guarded by this.
    private final Queue<ByteBuffer> ahead = new ArrayDeque<>();
    private boolean sessionReads;
    private boolean readingAhead;
    private boolean ended;

    /** @param onEnd is called if reading ahead meets the end of the connection */
    Inbox(InputStream in, Runnable onEnd) {
        this.in = in;
        this.onEnd = onEnd;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        try {
            synchronized (this) {
                sessionReads = true;
                while (readingAhead && ahead.isEmpty()) {
                    wait();
                }
                ByteBuffer chunk = ahead.peek();
                if (chunk != null) {
                    int count = Math.min(length, chunk.remaining());
                    if (!chunk.get(target, offset, count).hasRemaining()) {
                        ahead.remove();
                    }
                    return count;
                }
                if (ended) {
                    return -1;
                }
            }
            return in.read(target, offset, length);
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        } finally {
            synchronized (this) {
                sessionReads = false;
            }
        }
    }

    /** Starts to read ahead, unless someone is reading. */
    synchronized void watch() {
        if (!sessionReads && !readingAhead && !ended && ahead.size() < MAX_CHUNKS) {
            readingAhead = true;
            Thread.ofVirtual().name("sql-reader").start(this::readAhead);
        }
    }

    private void readAhead() {
        byte[] buffer = new byte[CHUNK_BYTES];
        int count;
        do {
            try {
                count = in.read(buffer);
            } catch (IOException | RuntimeException e) {
                count = -1;
            }
        } while (offer(buffer, count));
        if (count < 0) {
            onEnd.run();
        }
    }

    /** Returns whether to read on. */
    private synchronized boolean offer(byte[] buffer, int count) {
        ended = count < 0;
        if (count > 0) {
            ahead.add(ByteBuffer.wrap(Arrays.copyOf(buffer, count)));
        }
        readingAhead = !ended && !sessionReads && ahead.size() < MAX_CHUNKS;
        notifyAll();
        return readingAhead;
    }
}
