package io.millrace.sql.wire;

import io.millrace.sql.type.SqlException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * Reads a client's messages on a thread of its own, a little ahead of their processing. So the end of the connection is
 * noticed even while a subscription waits for rows.
 */
final class Inbox implements AutoCloseable {

    private static final int BYTES_PER_MESSAGE = 64;
    private static final int READ_AHEAD_BYTES = 1 << 16;

    /** Holds messages, and last the {@code SqlException} or {@code IOException} that ended the reading. */
    private final BlockingQueue<Object> queue = new LinkedBlockingQueue<>();

    private final Semaphore room = new Semaphore(READ_AHEAD_BYTES);
    private final Thread reader;

    Inbox(InputStream stream, int maxBytes, Runnable onEnd) {
        DataInputStream in = new DataInputStream(new BufferedInputStream(stream));
        reader = Thread.ofVirtual().name("sql-reader").start(() -> {
            try {
                for (Message message = Message.read(in, maxBytes);
                        message != null && message.type != 'X';
                        message = Message.read(in, maxBytes)) {
                    room.acquire(weight(message));
                    queue.add(message);
                }
                throw new EOFException();
            } catch (SqlException e) {
                queue.add(e);
                discard(in);
            } catch (IOException | InterruptedException | OutOfMemoryError e) {
                queue.add(new IOException(e));
            }
            onEnd.run();
        });
    }

    /** A client reads the error only after it has sent the whole message. */
    private static void discard(InputStream in) {
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // The connection is closed.
        }
    }

    private static int weight(Message message) {
        return Math.min(READ_AHEAD_BYTES, BYTES_PER_MESSAGE + message.size());
    }

    /** @throws IOException at the end of the connection */
    Message take() throws IOException, InterruptedException {
        return switch (queue.take()) {
            case Message message -> {
                room.release(weight(message));
                yield message;
            }
            case SqlException e -> throw e;
            case Object end -> throw (IOException) end;
        };
    }

    /** Waits a little for the client to close the connection. */
    void awaitEnd() throws InterruptedException {
        reader.join(Duration.ofSeconds(2));
    }

    @Override
    public void close() {
        reader.interrupt();
    }
}
