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

/**
 * An encrypted connection that blocks whoever reads or writes. One thread reads; any thread writes, and has written all when it returns.
 */
public final class TlsChannel implements ByteChannel {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final ByteBuffer[] ONLY_ANSWERS = {NOTHING};
    /** Of what is encrypted before it is sent; and read before it is decrypted. */
    private static final int MOST_RECORDS = 4;

    private final SocketChannel channel;
    private final Supplier<SSLEngine> engines;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile SSLEngine engine;
    /** The reader's: encrypted and decrypted bytes that are still to be looked at, both ready to be read. */
    private ByteBuffer arrived;
    private ByteBuffer plain = NOTHING;
    /** Guarded by {@link #writing}. */
    private ByteBuffer leaving = NOTHING;

    /** @param engines asked when the handshake begins */
    public TlsChannel(SocketChannel channel, Supplier<SSLEngine> engines) {
        this(channel, engines, NOTHING);
    }

    /** @param begun what was read of the connection already */
    public TlsChannel(SocketChannel channel, Supplier<SSLEngine> engines, ByteBuffer begun) {
        this.arrived = begun;
        this.channel = channel;
        this.engines = engines;
    }

    /** To be called once, by the reader, before anything else. @throws SSLException if both sides cannot agree; the other side is told */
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
        } catch (SSLException refused) {
            tellWhy();
            throw refused;
        }
    }

    private void hear() throws IOException {
        plain = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
        SSLEngineResult result = engine.unwrap(arrived, plain);
        plain.flip();
        boolean isFirst = arrived == NOTHING;
        if (result.getStatus() == Status.CLOSED || result.getStatus() == Status.BUFFER_UNDERFLOW && !receive()) {
            if (isFirst) {
                throw new EOFException("it only looked whether somebody listens");
            }
            throw new SSLException("the client went away before it was agreed on how to encrypt");
        }
    }

    private void tellWhy() {
        try {
            while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && !engine.isOutboundDone()) {
                send(ONLY_ANSWERS, 0, 1);
            }
        } catch (IOException _) {
            // It does not want to know.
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
     * Blocks until there is something.
     *
     * @param target with room for a whole record
     * @return bytes decrypted; -1 if there will be no more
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
                case BUFFER_OVERFLOW -> throw new SSLException("a record does not fit into " + target.remaining() + " bytes");
                case BUFFER_UNDERFLOW -> {
                    if (!receive()) {
                        return -1;
                    }
                }
                case OK -> agree();
            }
        }
    }

    /** Either side may want new keys at any time. */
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

    /** All of them. */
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
