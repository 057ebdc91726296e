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
    private static final int MAX_HELLO_BYTES = 64 * 1024;
    /** The prefix of the rejection with which a client listener redirects a node. Part of the protocol. */
    private static final String REDIRECT_PREFIX = "nodes connect at ";
    /** A connection that has not completed the handshake by then is closed. */
    private static final long HANDSHAKE_TIMEOUT_SECONDS = 10;
    /** Each pending handshake is cheap, and a real node completes it in milliseconds. */
    private static final int MAX_PENDING_HANDSHAKES = 1_000;

    private static final int LOG_INTERVAL_SECONDS = 10;
    private static final int MAX_LOGGED_REASONS = 100;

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
    private final Map<String, Long> lastLogged = new ConcurrentHashMap<>();

    private final AtomicInteger pendingHandshakes = new AtomicInteger();
    private volatile Thread acceptor;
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
        return bind(address, "cluster.listen");
    }

    /** @param setting the setting that gives the address, for the error message */
    public static PeerServer bind(InetSocketAddress address, String setting) {
        try {
            ServerSocketChannel server = ServerSocketChannel.open();
            try {
                server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                return new PeerServer(server.bind(address));
            } catch (IOException | RuntimeException e) {
                server.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "cannot listen for other nodes on " + address.getHostString() + ":" + address.getPort() + ": "
                            + e.getMessage()
                            + "; stop the program that uses it or set " + setting + " to another address",
                    e);
        }
    }

    /** Returns the bound address, with the actual port. */
    public InetSocketAddress address() {
        try {
            return (InetSocketAddress) server.getLocalAddress();
        } catch (IOException e) {
            throw new IllegalStateException("the listener for other nodes is closed", e);
        }
    }

    /**
     * Starts accepting connections.
     *
     * @param authenticator authenticates the connecting nodes
     */
    public void accept(Host host, PeerAuthenticator authenticator) {
        acceptor = Thread.ofVirtual().name("peer acceptor").start(() -> {
            while (!closed) {
                try {
                    SocketChannel channel = server.accept();
                    Thread.ofVirtual()
                            .name("node at " + channel.getRemoteAddress())
                            .start(() -> serve(channel, host, authenticator));
                } catch (ClosedChannelException e) {
                    return;
                } catch (IOException | RuntimeException e) {
                    LOG.warn("cannot accept a connection from another node: {}", e.toString());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
            }
        });
    }

    private void serve(SocketChannel channel, Host host, PeerAuthenticator authenticator) {
        CompletableFuture<Void> handshakeDone = PeerStream.closeAfter(HANDSHAKE_TIMEOUT_SECONDS, channel);
        try (channel) {
            Hello hello;
            PeerStream stream;
            try {
                if (pendingHandshakes.incrementAndGet() > MAX_PENDING_HANDSHAKES) {
                    return;
                }
                stream = accepted(channel, authenticator);
                hello = handshake(stream, host);
            } finally {
                pendingHandshakes.decrementAndGet();
                handshakeDone.complete(null);
            }
            streams.add(stream);
            try {
                if (!closed && hello != null) {
                    host.serve(hello, stream);
                }
            } finally {
                streams.remove(stream);
            }
        } catch (PeerRejectedException e) {
            logRejection(e);
        } catch (IOException e) {
            LOG.debug("{}: {}", Thread.currentThread().getName(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error(
                    "{}: unexpected error on the peer connection",
                    Thread.currentThread().getName(),
                    e);
        }
    }

    private static PeerStream accepted(SocketChannel channel, PeerAuthenticator authenticator) throws IOException {
        try {
            return PeerStream.accepted(channel, authenticator);
        } catch (PeerRejectedException e) {
            // Drain the input: closing with unread data would reset the connection before the other node reads the
            // reason.
            channel.shutdownOutput();
            ByteBuffer unread = ByteBuffer.allocate(MAX_HELLO_BYTES);
            while (unread.hasRemaining() && channel.read(unread) >= 0) {
                LOG.trace("discarded {} bytes from a rejected node", unread.position());
            }
            throw e;
        }
    }

    /** Rate-limits the warning, because a rejected node retries immediately and indefinitely. */
    private void logRejection(PeerRejectedException e) {
        long now = System.nanoTime();
        if (lastLogged.size() > MAX_LOGGED_REASONS) {
            lastLogged.clear();
        }
        Long last = lastLogged.get(e.getMessage());
        if (last == null || now - last > TimeUnit.SECONDS.toNanos(LOG_INTERVAL_SECONDS)) {
            lastLogged.put(e.getMessage(), now);
            LOG.warn("{}: connection rejected: {}", Thread.currentThread().getName(), e.getMessage());
        }
    }

    /** Performs the server side of the handshake. Returns null if the connection was rejected. */
    private Hello handshake(PeerStream stream, Host host) throws IOException {
        try {
            ByteBuffer first = stream.read(MAX_HELLO_BYTES);
            DataInputStream in =
                    new DataInputStream(new ByteArrayInputStream(first.array(), first.position(), first.remaining()));
            Hello hello = Hello.read(in);
            stream.setVersion(ProtocolVersions.from(host.oldestVersion()).negotiate(ProtocolVersions.read(in)));
            host.check(hello);
            stream.write(handshakeResponse(""));
            return hello;
        } catch (PeerRejectedException e) {
            logRejection(e);
            stream.write(handshakeResponse(e.getMessage()));
            return null;
        }
    }

    /** Returns whether the failure indicates that this node uses TLS and the other does not. */
    public static boolean isPlaintextPeer(IOException e) {
        String message = String.valueOf(e.getMessage());
        return e instanceof EOFException
                || message.contains("went away")
                || message.contains("nrecognized SSL message");
    }

    /**
     * Returns the redirect that a client listener sends to a node.
     *
     * @param address the peer address, {@code host:port}
     */
    public static ByteBuffer redirect(String address) throws IOException {
        ByteBuffer response = handshakeResponse(REDIRECT_PREFIX + address);
        return ByteBuffer.allocate(Integer.BYTES + response.remaining())
                .putInt(response.remaining())
                .put(response)
                .flip();
    }

    /** @param rejection the reason for a rejection; empty if the connection is accepted */
    private static ByteBuffer handshakeResponse(String rejection) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(rejection);
        ProtocolVersions.SUPPORTED.write(out);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    /**
     * Connects to another node.
     *
     * @throws PeerRejectedException if it rejects the connection
     */
    public static PeerStream connect(InetSocketAddress address, Hello hello, PeerAuthenticator authenticator)
            throws IOException {
        return connect(address, hello, authenticator, 1);
    }

    /** @param oldest the oldest acceptable peer protocol version */
    public static PeerStream connect(
            InetSocketAddress address, Hello hello, PeerAuthenticator authenticator, int oldest) throws IOException {
        try {
            return connectOnce(address, hello, authenticator, oldest);
        } catch (PeerRejectedException | PeerRedirectException | ConnectException e) {
            throw e;
        } catch (IOException e) {
            if (authenticator.isSecured() && authenticator.allowsPlaintext()) {
                return connectOnce(address, hello, PeerAuthenticator.NONE, oldest);
            }
            throw e;
        }
    }

    private static PeerStream connectOnce(
            InetSocketAddress address, Hello hello, PeerAuthenticator authenticator, int oldest) throws IOException {
        PeerStream stream = PeerStream.connect(address, authenticator);
        CompletableFuture<Void> handshakeDone = PeerStream.closeAfter(HANDSHAKE_TIMEOUT_SECONDS, stream.channel());
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            hello.write(out);
            ProtocolVersions.SUPPORTED.write(out);
            stream.write(ByteBuffer.wrap(bytes.toByteArray()));
            DataInputStream response =
                    new DataInputStream(new ByteArrayInputStream(stream.read().array()));
            String rejection = response.readUTF();
            if (rejection.startsWith(REDIRECT_PREFIX)) {
                throw new PeerRedirectException(rejection.substring(REDIRECT_PREFIX.length()));
            }
            if (!rejection.isEmpty()) {
                throw new PeerRejectedException(rejection);
            }
            stream.setVersion(ProtocolVersions.from(oldest).negotiate(ProtocolVersions.read(response)));
            return stream;
        } catch (SSLException e) {
            stream.close();
            throw authenticator.explain(e, address);
        } catch (IOException | RuntimeException e) {
            stream.close();
            throw e;
        } finally {
            handshakeDone.complete(null);
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            server.close();
            // The port stays bound until the blocked accept has returned.
            Thread accepting = acceptor;
            if (accepting != null) {
                accepting.join();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the peer listener: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        streams.forEach(PeerStream::close);
    }
}
