package io.millrace.broker.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The peer listener, with one thread per connection. Also implements both sides of the peer handshake. */
public final class PeerServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final int LONGEST_HELLO = 64 * 1024;
    /** The prefix of the rejection with which a client listener redirects a node. Part of the protocol. */
    private static final String ELSEWHERE = "nodes connect at ";
    /** A connection that has not completed the handshake by then is closed. */
    private static final long ENTER_SECONDS = 10;
    /** Each pending handshake is cheap, and a real node completes it in milliseconds. */
    private static final int MOST_ENTERING = 1_000;
    private static final int TELL_SECONDS = 10;
    private static final int MOST_TOLD = 100;

    /** Serves accepted connections. */
    public interface Host {

        /** Returns the oldest acceptable peer protocol version. Nodes that speak only earlier ones are rejected. */
        default short oldestVersion() {
            return 1;
        }

        /** @throws PeerRejectedException to reject the connection; the caller receives the message */
        void check(Hello hello) throws IOException;

        /** The connection is closed when this returns. */
        void serve(Hello hello, PeerStream stream) throws IOException, InterruptedException;
    }

    private final ServerSocketChannel server;
    private final Set<PeerStream> streams = ConcurrentHashMap.newKeySet();
    /** When each rejection reason was last logged. */
    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private final AtomicInteger entering = new AtomicInteger();
    private volatile boolean closed;

    private PeerServer(ServerSocketChannel server) {
        this.server = server;
    }

    /**
     * Binds the address.
     *
     * @throws IllegalStateException naming the address, if it cannot be bound
     */
    public static PeerServer bind(InetSocketAddress address) {
        try {
            ServerSocketChannel server = ServerSocketChannel.open();
            try {
                server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                return new PeerServer(server.bind(address));
            } catch (IOException | RuntimeException taken) {
                server.close();
                throw taken;
            }
        } catch (IOException | RuntimeException taken) {
            throw new IllegalStateException("cannot listen for other nodes on " + address.getHostString() + ":" + address.getPort() + ": " + taken.getMessage()
                    + "; stop the program that uses it or set cluster.listen to another address", taken);
        }
    }

    /** Returns the bound address, with the actual port. */
    public InetSocketAddress address() {
        try {
            return (InetSocketAddress) server.getLocalAddress();
        } catch (IOException ended) {
            throw new IllegalStateException("the listener for other nodes is closed", ended);
        }
    }

    /**
     * Starts accepting connections.
     *
     * @param authenticator authenticates the connecting nodes
     */
    public void accept(Host host, Recognition recognition) {
        Thread.ofVirtual().name("peer acceptor").start(() -> {
            while (!closed) {
                try {
                    SocketChannel channel = server.accept();
                    Thread.ofVirtual().name("node at " + channel.getRemoteAddress()).start(() -> serve(channel, host, recognition));
                } catch (ClosedChannelException ended) {
                    return;
                } catch (IOException | RuntimeException failed) {
                    LOG.warn("cannot accept a connection from another node: {}", failed.toString());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
            }
        });
    }

    private void serve(SocketChannel channel, Host host, Recognition recognition) {
        CompletableFuture<Void> entered = PeerStream.closeAfter(ENTER_SECONDS, channel);
        try (channel) {
            Hello hello;
            PeerStream stream;
            try {
                if (entering.incrementAndGet() > MOST_ENTERING) {
                    return;
                }
                stream = accepted(channel, recognition);
                hello = welcome(stream, host);
            } finally {
                entering.decrementAndGet();
                entered.complete(null);
            }
            streams.add(stream);
            try {
                if (!closed && hello != null) {
                    host.serve(hello, stream);
                }
            } finally {
                streams.remove(stream);
            }
        } catch (RefusedException refused) {
            tell(refused);
        } catch (IOException gone) {
            LOG.debug("{}: {}", Thread.currentThread().getName(), gone.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            LOG.error("{}: unexpected error on the peer connection", Thread.currentThread().getName(), broken);
        }
    }

    private static PeerStream accepted(SocketChannel channel, Recognition recognition) throws IOException {
        try {
            return PeerStream.accepted(channel, recognition);
        } catch (RefusedException refused) {
            // Drain the input: closing with unread data would reset the connection before the other node reads the
            // reason.
            channel.shutdownOutput();
            ByteBuffer unread = ByteBuffer.allocate(LONGEST_HELLO);
            while (unread.hasRemaining() && channel.read(unread) >= 0) {
                LOG.trace("discarded {} bytes from a rejected node", unread.position());
            }
            throw refused;
        }
    }

    /** Rate-limits the warning, because a rejected node retries immediately and indefinitely. */
    private void tell(RefusedException refused) {
        long now = System.nanoTime();
        if (told.size() > MOST_TOLD) {
            told.clear();
        }
        Long last = told.get(refused.getMessage());
        if (last == null || now - last > TimeUnit.SECONDS.toNanos(TELL_SECONDS)) {
            told.put(refused.getMessage(), now);
            LOG.warn("{}: connection rejected: {}", Thread.currentThread().getName(), refused.getMessage());
        }
    }

    /** Performs the server side of the handshake. Returns null if the connection was rejected. */
    private Hello welcome(PeerStream stream, Host host) throws IOException {
        try {
            ByteBuffer first = stream.read(LONGEST_HELLO);
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(first.array(), first.position(), first.remaining()));
            Hello hello = Hello.read(in);
            stream.negotiated(ProtocolVersions.from(host.oldestVersion()).negotiate(ProtocolVersions.read(in)));
            host.check(hello);
            stream.write(handshakeResponse(""));
            return hello;
        } catch (RefusedException refused) {
            tell(refused);
            stream.write(handshakeResponse(refused.getMessage()));
            return null;
        }
    }

    /** Returns whether the failure indicates that this node uses TLS and the other does not. */
    public static boolean isOpen(IOException failed) {
        String told = String.valueOf(failed.getMessage());
        return failed instanceof EOFException || told.contains("went away") || told.contains("nrecognized SSL message");
    }

    /**
     * Returns the redirect that a client listener sends to a node.
     *
     * @param address the peer address, {@code host:port}
     */
    public static ByteBuffer elsewhere(String address) throws IOException {
        ByteBuffer answer = handshakeResponse(ELSEWHERE + address);
        return ByteBuffer.allocate(Integer.BYTES + answer.remaining()).putInt(answer.remaining()).put(answer).flip();
    }

    /** @param rejection the reason for a rejection; empty if the connection is accepted */
    private static ByteBuffer handshakeResponse(String refusal) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(refusal);
        ProtocolVersions.SUPPORTED.write(out);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    /**
     * Connects to another node.
     *
     * @throws PeerRejectedException if it rejects the connection
     */
    public static PeerStream call(InetSocketAddress address, Hello hello, Recognition recognition) throws IOException {
        return call(address, hello, recognition, 1);
    }

    /** @param oldest the oldest acceptable peer protocol version */
    public static PeerStream call(InetSocketAddress address, Hello hello, Recognition recognition, int oldest) throws IOException {
        try {
            return callOnce(address, hello, recognition, oldest);
        } catch (RefusedException | ElsewhereException | ConnectException known) {
            throw known;
        } catch (IOException failed) {
            if (recognition.isClosed() && recognition.takesOpen()) {
                return callOnce(address, hello, Recognition.NONE, oldest);
            }
            throw failed;
        }
    }

    private static PeerStream callOnce(InetSocketAddress address, Hello hello, Recognition recognition, int oldest) throws IOException {
        PeerStream stream = PeerStream.connect(address, recognition);
        CompletableFuture<Void> welcomed = PeerStream.closeAfter(ENTER_SECONDS, stream.channel());
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            hello.write(out);
            ProtocolVersions.SUPPORTED.write(out);
            stream.write(ByteBuffer.wrap(bytes.toByteArray()));
            DataInputStream answer = new DataInputStream(new ByteArrayInputStream(stream.read().array()));
            String refusal = answer.readUTF();
            if (refusal.startsWith(ELSEWHERE)) {
                throw new ElsewhereException(refusal.substring(ELSEWHERE.length()));
            }
            if (!refusal.isEmpty()) {
                throw new RefusedException(refusal);
            }
            stream.negotiated(ProtocolVersions.from(oldest).negotiate(ProtocolVersions.read(answer)));
            return stream;
        } catch (SSLException refused) {
            stream.close();
            throw recognition.explained(refused, address);
        } catch (IOException | RuntimeException failed) {
            stream.close();
            throw failed;
        } finally {
            welcomed.complete(null);
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            server.close();
        } catch (IOException failed) {
            LOG.debug("cannot close the peer listener: {}", failed.toString());
        }
        streams.forEach(PeerStream::close);
    }
}
