package io.millrace.cdc.stream;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A socket on which one thread can wait for data without blocking other readers and writers. The PostgreSQL driver can
 * only poll for a millisecond, or block while it holds the connection's lock. Thread-safe.
 */
final class StreamSocket extends Socket {

    private static final int NOTHING = -2;
    private static final int END = -1;
    private static final Set<StreamSocket> OPEN = ConcurrentHashMap.newKeySet();

    private final ReentrantLock reading = new ReentrantLock();
    /** The read timeout that the caller has set; 0 means infinite. */
    private volatile int timeoutMs;
    /** The timeout currently set on the socket. Guarded by {@link #reading}, like the next field. */
    private int appliedMs;
    /** The byte that {@link #await} has read ahead. */
    private int readAhead = NOTHING;

    /** Finds the socket underlying the driver's socket, which is a wrapper when TLS is used. */
    static Optional<StreamSocket> underlying(Socket driverSocket) {
        return OPEN.stream()
                .filter(socket -> socket == driverSocket
                        || driverSocket.getLocalSocketAddress().equals(socket.getLocalSocketAddress())
                                && driverSocket.getRemoteSocketAddress().equals(socket.getRemoteSocketAddress()))
                .findFirst();
    }

    @Override
    public void connect(SocketAddress address, int connectMs) throws IOException {
        super.connect(address, connectMs);
        OPEN.add(this);
    }

    @Override
    public void close() throws IOException {
        OPEN.remove(this);
        super.close();
    }

    /** @return whether data or the end of the stream is available */
    boolean await(int millis) throws IOException {
        reading.lock();
        try {
            if (readAhead == NOTHING) {
                applyTimeout(millis);
                readAhead = super.getInputStream().read();
            }
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } finally {
            reading.unlock();
        }
    }

    private void applyTimeout(int millis) throws IOException {
        if (appliedMs != millis) {
            super.setSoTimeout(millis);
            appliedMs = millis;
        }
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMs = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMs;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new Input(super.getInputStream());
    }

    private final class Input extends FilterInputStream {

        Input(InputStream socket) {
            super(socket);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) == END ? END : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            acquireReadLock();
            try {
                if (readAhead == NOTHING) {
                    applyTimeout(timeoutMs);
                    return in.read(bytes, offset, length);
                }
                if (readAhead == END) {
                    return END;
                }
                bytes[offset] = (byte) readAhead;
                readAhead = NOTHING;
                int more = Math.min(length - 1, in.available());
                return more == 0 ? 1 : 1 + Math.max(0, in.read(bytes, offset + 1, more));
            } finally {
                reading.unlock();
            }
        }

        /** Acquires the read lock within the read timeout. No data is available while another thread waits. */
        private void acquireReadLock() throws IOException {
            int waitMs = timeoutMs;
            try {
                if (waitMs == 0) {
                    reading.lockInterruptibly();
                } else if (!reading.tryLock(waitMs, TimeUnit.MILLISECONDS)) {
                    throw new SocketTimeoutException("read timed out after " + waitMs + " ms");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while reading", e);
            }
        }

        @Override
        public int available() throws IOException {
            reading.lock();
            try {
                return readAhead < 0 ? in.available() : in.available() + 1;
            } finally {
                reading.unlock();
            }
        }

        @Override
        public void close() throws IOException {
            StreamSocket.this.close();
        }
    }
}
