package io.millrace.broker.tls;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** A blocking TLS channel. One thread reads. Any thread may write, and a write returns only when it is complete. */
public final class TlsChannel implements ByteChannel {

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final ByteBuffer[] NO_APPLICATION_DATA = {EMPTY};
    /** The size of the network buffers, in TLS records. */
    private static final int BUFFER_RECORDS = 4;

    private final SocketChannel channel;
    private final Supplier<SSLEngine> engines;
    private final ReentrantLock writeLock = new ReentrantLock();
    private volatile SSLEngine engine;
    /** Encrypted and decrypted bytes that are not consumed yet, both ready for reading. Used by the reader only. */
    private ByteBuffer networkIn;

    private ByteBuffer applicationIn = EMPTY;
    /** Guarded by {@link #writeLock}. */
    private ByteBuffer networkOut = EMPTY;

    /** @param engines called when the handshake starts */
    public TlsChannel(SocketChannel channel, Supplier<SSLEngine> engines) {
        this(channel, engines, EMPTY);
    }

    /** @param alreadyRead the bytes that were already read from the connection */
    public TlsChannel(SocketChannel channel, Supplier<SSLEngine> engines, ByteBuffer alreadyRead) {
        this.networkIn = alreadyRead;
        this.channel = channel;
        this.engines = engines;
    }

    /**
     * Runs the TLS handshake. The reader calls it once, before anything else.
     *
     * @throws SSLException if the handshake fails; the peer is sent an alert
     */
    public SSLSession handshake() throws IOException {
        engine = engines.get();
        try {
            engine.beginHandshake();
            while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_WRAP -> send(NO_APPLICATION_DATA, 0, 1);
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    default -> unwrapHandshake();
                }
            }
            return engine.getSession();
        } catch (SSLException e) {
            sendAlert();
            throw e;
        }
    }

    private void unwrapHandshake() throws IOException {
        applicationIn = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
        SSLEngineResult result = engine.unwrap(networkIn, applicationIn);
        applicationIn.flip();
        boolean isFirst = networkIn == EMPTY;
        if (result.getStatus() == Status.CLOSED || result.getStatus() == Status.BUFFER_UNDERFLOW && !receive()) {
            if (isFirst) {
                throw new EOFException("the peer closed the connection without sending anything, like a port probe");
            }
            // PeerServer.isPlaintextPeer matches "went away".
            throw new SSLException("the peer went away during the TLS handshake");
        }
    }

    private void sendAlert() {
        try {
            while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && !engine.isOutboundDone()) {
                send(NO_APPLICATION_DATA, 0, 1);
            }
        } catch (IOException _) {
            // The peer has disconnected and needs no alert.
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (!applicationIn.hasRemaining()) {
            if (target.remaining() >= engine.getSession().getApplicationBufferSize()) {
                return decrypt(target);
            }
            applicationIn = applicationIn.capacity() == 0
                    ? ByteBuffer.allocate(engine.getSession().getApplicationBufferSize())
                    : applicationIn.clear();
            int read = decrypt(applicationIn);
            applicationIn.flip();
            if (read < 0) {
                return -1;
            }
        }
        int count = Math.min(applicationIn.remaining(), target.remaining());
        target.put(applicationIn.slice(applicationIn.position(), count));
        applicationIn.position(applicationIn.position() + count);
        return count;
    }

    /**
     * Blocks until data is available.
     *
     * @param target must have room for a whole TLS record
     * @return the number of bytes decrypted; -1 at the end of the stream
     */
    private int decrypt(ByteBuffer target) throws IOException {
        while (true) {
            SSLEngineResult result = engine.unwrap(networkIn, target);
            if (result.bytesProduced() > 0) {
                return result.bytesProduced();
            }
            switch (result.getStatus()) {
                case CLOSED -> {
                    return -1;
                }
                case BUFFER_OVERFLOW ->
                    throw new SSLException("a TLS record does not fit into " + target.remaining() + " bytes");
                case BUFFER_UNDERFLOW -> {
                    if (!receive()) {
                        return -1;
                    }
                }
                case OK -> continueHandshake();
            }
        }
    }

    /** Handles post-handshake messages. Either side may request a key update at any time. */
    private void continueHandshake() throws IOException {
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> send(NO_APPLICATION_DATA, 0, 1);
                default -> {
                    return;
                }
            }
        }
    }

    private boolean receive() throws IOException {
        int size = engine.getSession().getPacketBufferSize();
        if (networkIn.capacity() < size) {
            networkIn = ByteBuffer.allocate(size * BUFFER_RECORDS).put(networkIn);
        } else {
            networkIn.compact();
        }
        int read = channel.read(networkIn);
        networkIn.flip();
        return read >= 0;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return (int) send(new ByteBuffer[] {source}, 0, 1);
    }

    /** Writes all buffers completely. */
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        return send(sources, offset, length);
    }

    private long send(ByteBuffer[] sources, int offset, int length) throws IOException {
        writeLock.lock();
        try {
            int size = engine.getSession().getPacketBufferSize();
            if (networkOut.capacity() < size) {
                networkOut = ByteBuffer.allocate(size * BUFFER_RECORDS);
            }
            long sent = 0;
            boolean hasMore;
            do {
                SSLEngineResult result = engine.wrap(sources, offset, length, networkOut);
                sent += result.bytesConsumed();
                if (result.getStatus() == Status.CLOSED && result.bytesProduced() == 0) {
                    throw new SSLException("the connection is closed");
                }
                hasMore = hasRemaining(sources, offset, length);
                if (!hasMore || networkOut.remaining() < size) {
                    flush();
                }
            } while (hasMore);
            return sent;
        } finally {
            writeLock.unlock();
        }
    }

    private static boolean hasRemaining(ByteBuffer[] sources, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (sources[i].hasRemaining()) {
                return true;
            }
        }
        return false;
    }

    private void flush() throws IOException {
        networkOut.flip();
        while (networkOut.hasRemaining()) {
            channel.write(networkOut);
        }
        networkOut.clear();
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
