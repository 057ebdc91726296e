package io.millrace.broker.interbroker;

import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loopback proxy for another node. It forwards the bytes of its clients to that node, which authenticates them and
 * rejects any client without this process's secret. Each connection has two threads.
 */
final class Relay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
    private static final int BUFFER_BYTES = 64 * 1024;

    /** Connects to the other node. */
    @FunctionalInterface
    interface Dialer {
        /** @param port the port of this relay */
        PeerStream open(int port) throws IOException;
    }

    private final int node;
    private final Dialer dialer;
    private final ServerSocketChannel server;
    private final int port;
    private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Relay(int node, Dialer dialer) {
        this.node = node;
        this.dialer = dialer;
        try {
            this.server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            this.port = ((InetSocketAddress) server.getLocalAddress()).getPort();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a loopback port for in-process clients of node " + node, e);
        }
        Thread.ofVirtual().name("relay acceptor for node " + node).start(this::accept);
    }

    int port() {
        return port;
    }

    private void accept() {
        while (!closed) {
            try {
                SocketChannel client = server.accept();
                Thread.ofVirtual().name("relay requests to node " + node).start(() -> forward(client));
            } catch (ClosedChannelException _) {
                return;
            } catch (IOException | RuntimeException e) {
                LOG.warn("cannot accept an in-process client of node {}: {}", node, e.toString());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
    }

    private void forward(SocketChannel client) {
        try (client;
                PeerStream peer = dialer.open(port)) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            clients.add(client);
            ByteChannel remote = peer.tls() == null ? peer.channel() : peer.tls();
            Thread.ofVirtual().name("relay responses from node " + node).start(() -> {
                copy(remote, client);
                close(client);
            });
            if (!closed) {
                copy(client, remote);
            }
        } catch (IOException e) {
            LOG.debug("cannot relay a client to node {}: {}", node, e.toString());
        } finally {
            clients.remove(client);
        }
    }

    private void copy(ByteChannel from, ByteChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
        } catch (IOException e) {
            LOG.trace("relayed connection to node {} closed: {}", node, e.toString());
        }
    }

    private static void close(AutoCloseable channel) {
        try {
            channel.close();
        } catch (Exception _) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        closed = true;
        close(server);
        clients.forEach(Relay::close);
    }
}
