package io.millrace.broker.peer;

import io.millrace.broker.tls.TlsChannel;
import io.millrace.broker.tls.TlsOutput;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.network.TransferableChannel;

/**
 * A peer connection that carries frames, each prefixed with a four-byte size. One thread reads; any thread may write.
 * These threads must never be interrupted, because that would close the connection.
 */
public final class PeerStream implements AutoCloseable {

    private static final int MAX_FRAME_BYTES = 256 * 1024 * 1024;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final int TLS_TIMEOUT_SECONDS = 30;
    private static final int CONNECT_MILLIS = 500;
    /**
     * The first two bytes of a TLS alert (record type 21, major version 3), which is how a TLS peer answers plaintext.
     */
    private static final int TLS_ALERT = 0x15_03;
    /**
     * The JDK reads and writes a heap buffer through a per-thread direct buffer of the same size. Chunking keeps that
     * small, and saves copying the whole rest again after each partial write.
     */
    private static final int CHUNK = 128 * 1024;

    /** Writes a large payload, such as a file slice, directly to the connection. */
    @FunctionalInterface
    public interface Body {
        void writeTo(TransferableChannel channel) throws IOException;
    }

    private final SocketChannel channel;
    /** Null on a plaintext connection. */
    private final TlsChannel tls;

    private final ReentrantLock writeLock = new ReentrantLock();
    private final ByteBuffer size = ByteBuffer.allocate(Integer.BYTES);

    /** The bytes that were read to detect TLS. Confined to the reading thread. */
    private ByteBuffer prefix;
    /** Set by the handshake, before other threads get the stream. */
    private short version;

    private PeerStream(SocketChannel channel, TlsChannel tls, ByteBuffer prefix) {
        this.channel = channel;
        this.prefix = prefix;
        this.tls = tls;
    }

    private static void configure(SocketChannel channel) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    }

    /**
     * Wraps an unauthenticated incoming connection.
     *
     * @param tls null on a plaintext connection
     */
    static PeerStream over(SocketChannel channel, TlsChannel tls) {
        return new PeerStream(channel, tls, EMPTY);
    }

    /** Wraps an incoming connection from a node. Blocks until the node is authenticated. */
    static PeerStream accepted(SocketChannel channel, PeerAuthenticator authenticator) throws IOException {
        configure(channel);
        ByteBuffer first = ByteBuffer.allocate(1);
        if (authenticator.isSecured() && authenticator.allowsPlaintext()) {
            channel.read(first);
        }
        first.flip();
        // A hello is short, so the first byte of its size is 0. A TLS handshake starts with 22.
        boolean isPlaintext = first.hasRemaining() && first.get(0) == 0;
        return isPlaintext
                ? new PeerStream(channel, null, first)
                : new PeerStream(channel, authenticator.authenticateIncoming(channel, first), EMPTY);
    }

    /** @throws IOException if the connection is refused or times out */
    static PeerStream connect(InetSocketAddress address, PeerAuthenticator authenticator) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(address, CONNECT_MILLIS);
            configure(channel);
            return new PeerStream(
                    channel, authenticator.isSecured() ? tlsHandshake(channel, address, authenticator) : null, EMPTY);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e instanceof IOException io ? io : new IOException(e);
        }
    }

    /** Performs the TLS handshake with a timeout, because the other side may never respond. */
    private static TlsChannel tlsHandshake(
            SocketChannel channel, InetSocketAddress address, PeerAuthenticator authenticator) throws IOException {
        CompletableFuture<Void> done = closeAfter(TLS_TIMEOUT_SECONDS, channel);
        try {
            return authenticator.authenticateOutgoing(channel, address);
        } catch (AsynchronousCloseException e) {
            throw new IOException("the TLS handshake timed out after " + TLS_TIMEOUT_SECONDS + " s", e);
        } finally {
            done.complete(null);
        }
    }

    /**
     * Blocks for the next frame.
     *
     * @throws EOFException if the other side has closed the connection
     */
    public ByteBuffer read() throws IOException {
        return read(MAX_FRAME_BYTES);
    }

    /** Like {@link #read()}, into a reusable buffer. The frame is valid until the next read into that buffer. */
    public ByteBuffer read(FrameBuffer buffer) throws IOException {
        return readBody(buffer.reserve(readSize(MAX_FRAME_BYTES)));
    }

    /** Like {@link #read()}, with a lower size limit for a peer that has not completed the handshake. */
    ByteBuffer read(int maxBytes) throws IOException {
        return readBody(ByteBuffer.allocate(readSize(maxBytes)));
    }

    private int readSize(int maxBytes) throws IOException {
        fill(size.clear().put(prefix));
        prefix = EMPTY;
        int bytes = size.flip().getInt();
        if (tls == null && bytes >>> Short.SIZE == TLS_ALERT) {
            throw new SSLException("the other node requires TLS");
        }
        if (bytes < 0 || bytes > maxBytes) {
            throw new IOException(
                    "a frame of " + bytes + " bytes; at most " + maxBytes + " are allowed on this peer connection");
        }
        return bytes;
    }

    private ByteBuffer readBody(ByteBuffer frame) throws IOException {
        fill(frame);
        return frame.flip();
    }

    private void fill(ByteBuffer buffer) throws IOException {
        int end = buffer.limit();
        while (buffer.position() < end) {
            buffer.limit(buffer.isDirect() ? end : Math.min(end, buffer.position() + CHUNK));
            if ((tls == null ? channel.read(buffer) : tls.read(buffer)) < 0) {
                throw new EOFException("the connection was closed by the other node");
            }
        }
    }

    public void write(ByteBuffer frame) throws IOException {
        write(frame, 0, _ -> {});
    }

    /** @param bytes the number of bytes that the body writes after the head */
    public void write(ByteBuffer head, int bytes, Body body) throws IOException {
        writeLock.lock();
        try {
            ByteBuffer[] buffers = {
                ByteBuffer.allocate(Integer.BYTES)
                        .putInt(head.remaining() + bytes)
                        .flip(),
                head
            };
            int end = head.limit();
            while (head.position() < end || buffers[0].hasRemaining()) {
                head.limit(head.isDirect() ? end : Math.min(end, head.position() + CHUNK));
                if (tls == null) {
                    channel.write(buffers);
                } else {
                    tls.write(buffers, 0, buffers.length);
                }
            }
            body.writeTo(tls == null ? new BlockingOutput(channel) : new TlsOutput(tls, () -> {}));
        } finally {
            writeLock.unlock();
        }
    }

    /** Returns the socket, for callers that switch to another protocol. */
    public SocketChannel channel() {
        return channel;
    }

    /** Returns the TLS layer that such callers must use; null on a plaintext connection. */
    public TlsChannel tls() {
        return tls;
    }

    /** Returns the negotiated peer protocol version; 1 with a release that does not negotiate. */
    public short version() {
        return version;
    }

    void setVersion(short common) {
        version = common;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        close(channel);
    }

    @Override
    public String toString() {
        return channel.toString();
    }

    /** Closes the channel after the timeout, unless the returned future is completed first. */
    static CompletableFuture<Void> closeAfter(long seconds, SocketChannel channel) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.orTimeout(seconds, TimeUnit.SECONDS).whenComplete((_, e) -> {
            if (e != null) {
                close(channel);
            }
        });
        return done;
    }

    static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // The connection is already closed.
        }
    }
}
