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

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final ByteBuffer[] ONLY_ANSWERS = {NOTHING};
    /** The size of the network buffers, in TLS records. */
    private static final int MOST_RECORDS = 4;

    private final SocketChannel channel;
    private final Supplier<SSLEngine> engines;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile SSLEngine engine;
    /** Encrypted and decrypted bytes that are not consumed yet, both ready for reading. Used by the reader only. */
    private ByteBuffer arrived;
    private ByteBuffer plain = NOTHING;
    /** Guarded by {@link #writing}. */
    private ByteBuffer leaving = NOTHING;

    /** @param engines called when the handshake starts */
    public TlsChannel(SocketChannel channel, Supplier<SSLEngine> engines) {
        this(channel, engines, NOTHING);
    }

    /** @param begun the bytes that were already read from the connection */
    public TlsChannel(SocketChannel channel, Supplier<SSLEngine> engines, ByteBuffer begun) {
        this.arrived = begun;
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
                    case NEED_WRAP -> send(ONLY_ANSWERS, 0, 1);
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    default -> hear();
                }
            }
            return engine.getSession();
        } catch (SSLException e) {
            tellWhy();
            throw e;
        }
    }

    private void hear() throws IOException {
        plain = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
        SSLEngineResult result = engine.unwrap(arrived, plain);
        plain.flip();
        boolean isFirst = arrived == NOTHING;
        if (result.getStatus() == Status.CLOSED || result.getStatus() == Status.BUFFER_UNDERFLOW && !receive()) {
            if (isFirst) {
                throw new EOFException("the peer closed the connection without sending anything, like a port probe");
            }
            throw new SSLException("the client disconnected during the TLS handshake");
        }
    }

    private void tellWhy() {
        try {
            while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && !engine.isOutboundDone()) {
                send(ONLY_ANSWERS, 0, 1);
            }
        } catch (IOException _) {
            // The peer has disconnected and needs no alert.
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (!plain.hasRemaining()) {
            if (target.remaining() >= engine.getSession().getApplicationBufferSize()) {
                return decrypt(target);
            }
            plain = plain.capacity() == 0 ? ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()) : plain.clear();
            int read = decrypt(plain);
            plain.flip();
            if (read < 0) {
                return -1;
            }
        }
        int count = Math.min(plain.remaining(), target.remaining());
        target.put(plain.slice(plain.position(), count));
        plain.position(plain.position() + count);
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
            SSLEngineResult result = engine.unwrap(arrived, target);
            if (result.bytesProduced() > 0) {
                return result.bytesProduced();
            }
            switch (result.getStatus()) {
                case CLOSED -> {
                    return -1;
                }
                case BUFFER_OVERFLOW -> throw new SSLException("a TLS record does not fit into " + target.remaining() + " bytes");
                case BUFFER_UNDERFLOW -> {
                    if (!receive()) {
                        return -1;
                    }
                }
                case OK -> agree();
            }
        }
    }

    /** Handles post-handshake messages. Either side may request a key update at any time. */
    private void agree() throws IOException {
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> send(ONLY_ANSWERS, 0, 1);
                default -> {
                    return;
                }
            }
        }
    }

    private boolean receive() throws IOException {
        int size = engine.getSession().getPacketBufferSize();
        if (arrived.capacity() < size) {
            arrived = ByteBuffer.allocate(size * MOST_RECORDS).put(arrived);
        } else {
            arrived.compact();
        }
        int read = channel.read(arrived);
        arrived.flip();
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
        writing.lock();
        try {
            int size = engine.getSession().getPacketBufferSize();
            if (leaving.capacity() < size) {
                leaving = ByteBuffer.allocate(size * MOST_RECORDS);
            }
            long sent = 0;
            boolean isLeft;
            do {
                SSLEngineResult result = engine.wrap(sources, offset, length, leaving);
                sent += result.bytesConsumed();
                if (result.getStatus() == Status.CLOSED && result.bytesProduced() == 0) {
                    throw new SSLException("the connection is closed");
                }
                isLeft = hasRemaining(sources, offset, length);
                if (!isLeft || leaving.remaining() < size) {
                    flush();
                }
            } while (isLeft);
            return sent;
        } finally {
            writing.unlock();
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
        leaving.flip();
        while (leaving.hasRemaining()) {
            channel.write(leaving);
        }
        leaving.clear();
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
