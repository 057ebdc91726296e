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
 * Stands for another node on this machine: what clients say to its port, that node hears, and decides who they are. So who connects here without the secret of this
 * process is sent away there. Each connection has two threads.
 */
final class Relay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
    private static final int BUFFER = 64 * 1024;

    /** Connects to the other node. */
    @FunctionalInterface
    interface Way {
        /** @param port of this relay */
        PeerStream open(int port) throws IOException;
    }

    private final int node;
    private final Way way;
    private final ServerSocketChannel server;
    private final int port;
    private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Relay(int node, Way way) {
        this.node = node;
        this.way = way;
        try {
            this.server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            this.port = ((InetSocketAddress) server.getLocalAddress()).getPort();
        } catch (IOException none) {
            throw new UncheckedIOException("no port to be had for clients of node " + node, none);
        }
        Thread.ofVirtual().name("clients of node " + node).start(this::accept);
    }

    int port() {
        return port;
    }

    private void accept() {
        while (!closed) {
            try {
                SocketChannel client = server.accept();
                Thread.ofVirtual().name("client of node " + node).start(() -> lead(client));
            } catch (ClosedChannelException ended) {
                return;
            } catch (IOException | RuntimeException failed) {
                LOG.warn("a client of node {} cannot be accepted: {}", node, failed.toString());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
    }

    private void lead(SocketChannel client) {
        try (client; PeerStream there = way.open(port)) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            open.add(client);
            ByteChannel other = there.tls() == null ? there.channel() : there.tls();
            Thread.ofVirtual().name("answers of node " + node).start(() -> {
                copy(other, client);
                close(client);
            });
            if (!closed) {
                copy(client, other);
            }
        } catch (IOException gone) {
            LOG.debug("a client cannot be led to node {}: {}", node, gone.toString());
        } finally {
            open.remove(client);
        }
    }

    private void copy(ByteChannel from, ByteChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
        try {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
        } catch (IOException gone) {
            LOG.trace("a client of node {}: {}", node, gone.toString());
        }
    }

    private static void close(AutoCloseable channel) {
        try {
            channel.close();
        } catch (Exception _) {
            // It ended before.
        }
    }

    @Override
    public void close() {
        closed = true;
        close(server);
        open.forEach(Relay::close);
    }
}
