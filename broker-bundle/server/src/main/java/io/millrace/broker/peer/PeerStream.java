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
 * One connection: frames, each a size of four bytes and so many bytes. One thread reads; any thread writes. The threads are never interrupted: that would
 * close the connection.
 */
public final class PeerStream implements AutoCloseable {

    private static final int MOST_BYTES = 256 * 1024 * 1024;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final int AGREE_SECONDS = 30;
    private static final int CONNECT_MILLIS = 500;
    /** How it begins who encrypts, and does not understand: type 21, and version 3 of what was called SSL then. */
    private static final int TLS_ALERT = 0x15_03;
    /** A heap buffer is read through a direct one of the same size, which the JDK keeps per thread: so none is large. */
    private static final int CHUNK = 128 * 1024;

    /** Writes something large where it goes, such as a slice of a file. */
    @FunctionalInterface
    public interface Body {
        void writeTo(TransferableChannel channel) throws IOException;
    }

    private final SocketChannel channel;
    /** Null if nothing is encrypted. */
    private final TlsChannel tls;
    private final ReentrantLock writing = new ReentrantLock();
    private final ByteBuffer size = ByteBuffer.allocate(Integer.BYTES);

    /** What was read before it was known how the other side speaks; the reader's. */
    private ByteBuffer begun;
    /** Set by the handshake, before other threads get the stream. */
    private short version;

    private PeerStream(SocketChannel channel, TlsChannel tls, ByteBuffer begun) {
        this.channel = channel;
        this.begun = begun;
        this.tls = tls;
    }

    private static void set(SocketChannel channel) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    }

    /** Of anybody who has connected. @param tls null if nothing is encrypted */
    static PeerStream over(SocketChannel channel, TlsChannel tls) {
        return new PeerStream(channel, tls, NOTHING);
    }

    /** Of a node that has connected. Blocks until it is known as one. */
    static PeerStream accepted(SocketChannel channel, Recognition recognition) throws IOException {
        set(channel);
        ByteBuffer first = ByteBuffer.allocate(1);
        if (recognition.isClosed() && recognition.takesOpen()) {
            channel.read(first);
        }
        first.flip();
        // No first word between nodes is so long that the first byte of its size is another one, and TLS begins with 22.
        boolean isOpen = first.hasRemaining() && first.get(0) == 0;
        return isOpen ? new PeerStream(channel, null, first) : new PeerStream(channel, recognition.called(channel, first), NOTHING);
    }

    /** @throws IOException if nobody listens there, or does not answer in time */
    static PeerStream connect(InetSocketAddress address, Recognition recognition) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(address, CONNECT_MILLIS);
            set(channel);
            return new PeerStream(channel, recognition.isClosed() ? agreed(channel, address, recognition) : null, NOTHING);
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed instanceof IOException known ? known : new IOException(failed);
        }
    }

    /** Whatever listens there may never say anything. */
    private static TlsChannel agreed(SocketChannel channel, InetSocketAddress address, Recognition recognition) throws IOException {
        CompletableFuture<Void> agreed = closeAfter(AGREE_SECONDS, channel);
        try {
            return recognition.calling(channel, address);
        } catch (AsynchronousCloseException late) {
            throw new IOException("no answer within " + AGREE_SECONDS + " s", late);
        } finally {
            agreed.complete(null);
        }
    }

    /** Blocks for the next frame. @throws EOFException if the other side ended */
    public ByteBuffer read() throws IOException {
        return read(MOST_BYTES);
    }

    /** As above, into a buffer that is used again. The frame is there until the next one is read into it. */
    public ByteBuffer read(FrameBuffer kept) throws IOException {
        return readBody(kept.room(readSize(MOST_BYTES)));
    }

    /** As {@link #read()}, of who is not known yet. */
    ByteBuffer read(int most) throws IOException {
        return readBody(ByteBuffer.allocate(readSize(most)));
    }

    private int readSize(int most) throws IOException {
        fill(size.clear().put(begun));
        begun = NOTHING;
        int bytes = size.flip().getInt();
        if (tls == null && bytes >>> Short.SIZE == TLS_ALERT) {
            throw new SSLException("the other side encrypts");
        }
        if (bytes < 0 || bytes > most) {
            throw new IOException("a frame of " + bytes + " bytes; at most " + most + " are allowed here between nodes");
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
        write(frame, 0, _ -> { });
    }

    /** @param bytes that the body will write behind the head */
    public void write(ByteBuffer head, int bytes, Body body) throws IOException {
        writing.lock();
        try {
            ByteBuffer[] buffers = {ByteBuffer.allocate(Integer.BYTES).putInt(head.remaining() + bytes).flip(), head};
            while (head.hasRemaining() || buffers[0].hasRemaining()) {
                if (tls == null) {
                    channel.write(buffers);
                } else {
                    tls.write(buffers, 0, buffers.length);
                }
            }
            body.writeTo(tls == null ? new WholeOutput(channel) : new TlsOutput(tls, () -> { }));
        } finally {
            writing.unlock();
        }
    }

    /** For who speaks another protocol from here on, without frames. */
    public SocketChannel channel() {
        return channel;
    }

    /** Through which that is to be spoken; null if nothing is encrypted. */
    public TlsChannel tls() {
        return tls;
    }

    /** The version of the peer protocol that both nodes speak on this connection; 1 with a release that does not negotiate. */
    public short version() {
        return version;
    }

    void negotiated(short common) {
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

    /** Unless the result is completed before. */
    static CompletableFuture<Void> closeAfter(long seconds, SocketChannel channel) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.orTimeout(seconds, TimeUnit.SECONDS).whenComplete((_, late) -> {
            if (late != null) {
                close(channel);
            }
        });
        return done;
    }

    static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // It ended before.
        }
    }
}
