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

/** Listens for other nodes. Each connection has a thread. */
public final class PeerServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final int LONGEST_HELLO = 64 * 1024;
    /** Before the refusal of who is no node's listener, and knows where that is. */
    private static final String ELSEWHERE = "nodes connect at ";
    /** Who has not said for so long what it wants, is no node. */
    private static final long ENTER_SECONDS = 10;
    /** Of those who still have to: each costs little, and nodes need milliseconds. */
    private static final int MOST_ENTERING = 1_000;
    private static final int TELL_SECONDS = 10;
    private static final int MOST_TOLD = 100;

    /** Serves connections, each until it ends. */
    public interface Host {

        /** Of the peer protocol; nodes that speak only earlier ones are refused. */
        default short oldestVersion() {
            return 1;
        }

        /** @throws RefusedException if the node may not call for that; it is told why */
        void check(Hello hello) throws IOException;

        /** The connection ends when this returns. */
        void serve(Hello hello, PeerStream stream) throws IOException, InterruptedException;
    }

    private final ServerSocketChannel server;
    private final Set<PeerStream> streams = ConcurrentHashMap.newKeySet();
    /** When refusals were told last, by their reason. */
    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private final AtomicInteger entering = new AtomicInteger();
    private volatile boolean closed;

    private PeerServer(ServerSocketChannel server) {
        this.server = server;
    }

    /** Takes the address. @throws IllegalStateException naming it if it cannot be had */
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

    /** With the real port. */
    public InetSocketAddress address() {
        try {
            return (InetSocketAddress) server.getLocalAddress();
        } catch (IOException ended) {
            throw new IllegalStateException("the listener for other nodes is closed", ended);
        }
    }

    /** @param recognition by which those who call are known as nodes */
    public void accept(Host host, Recognition recognition) {
        Thread.ofVirtual().name("nodes' acceptor").start(() -> {
            while (!closed) {
                try {
                    SocketChannel channel = server.accept();
                    Thread.ofVirtual().name("node at " + channel.getRemoteAddress()).start(() -> serve(channel, host, recognition));
                } catch (ClosedChannelException ended) {
                    return;
                } catch (IOException | RuntimeException failed) {
                    LOG.warn("cannot accept a connection of another node: {}", failed.toString());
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
            LOG.error("{}: cannot be served", Thread.currentThread().getName(), broken);
        }
    }

    private static PeerStream accepted(SocketChannel channel, Recognition recognition) throws IOException {
        try {
            return PeerStream.accepted(channel, recognition);
        } catch (RefusedException refused) {
            // It is told why; but would not hear it if the connection ended with something unread.
            channel.shutdownOutput();
            ByteBuffer unread = ByteBuffer.allocate(LONGEST_HELLO);
            while (unread.hasRemaining() && channel.read(unread) >= 0) {
                LOG.trace("{} bytes of a refused node", unread.position());
            }
            throw refused;
        }
    }

    /** Who is refused tries again at once, for as long as it runs. */
    private void tell(RefusedException refused) {
        long now = System.nanoTime();
        if (told.size() > MOST_TOLD) {
            told.clear();
        }
        Long last = told.get(refused.getMessage());
        if (last == null || now - last > TimeUnit.SECONDS.toNanos(TELL_SECONDS)) {
            told.put(refused.getMessage(), now);
            LOG.warn("{}: refused, {}", Thread.currentThread().getName(), refused.getMessage());
        }
    }

    /** @return null if it was refused */
    private Hello welcome(PeerStream stream, Host host) throws IOException {
        try {
            ByteBuffer first = stream.read(LONGEST_HELLO);
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(first.array(), first.position(), first.remaining()));
            Hello hello = Hello.read(in);
            stream.negotiated(ProtocolVersions.from(host.oldestVersion()).negotiate(ProtocolVersions.read(in)));
            host.check(hello);
            stream.write(welcome(""));
            return hello;
        } catch (RefusedException refused) {
            tell(refused);
            stream.write(welcome(refused.getMessage()));
            return null;
        }
    }

    /** Whether that is how it ends if this node encrypts and the other one does not. */
    public static boolean isOpen(IOException failed) {
        String told = String.valueOf(failed.getMessage());
        return failed instanceof EOFException || told.contains("went away") || told.contains("nrecognized SSL message");
    }

    /** What a listener for clients answers to a node. @param address where nodes are listened for, {@code host:port} */
    public static ByteBuffer elsewhere(String address) throws IOException {
        ByteBuffer answer = welcome(ELSEWHERE + address);
        return ByteBuffer.allocate(Integer.BYTES + answer.remaining()).putInt(answer.remaining()).put(answer).flip();
    }

    /** @param refusal empty if there is none */
    private static ByteBuffer welcome(String refusal) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(refusal);
        ProtocolVersions.SUPPORTED.write(out);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    /** Connects to another node. @throws RefusedException if it does not want to be called for that */
    public static PeerStream call(InetSocketAddress address, Hello hello, Recognition recognition) throws IOException {
        return call(address, hello, recognition, 1);
    }

    /** @param oldest version of the peer protocol that the other node may speak */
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
            LOG.debug("closing the listener for other nodes: {}", failed.toString());
        }
        streams.forEach(PeerStream::close);
    }
}
