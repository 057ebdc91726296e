package io.millrace.broker.peer;

import io.millrace.broker.tls.TlsChannel;
import io.millrace.broker.tls.TlsServer;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the client listener while the node's startup waits for other nodes. It redirects those nodes to the peer
 * address, because the client address may be all they know. Clients are disconnected, and retry here or elsewhere.
 */
public final class Signpost implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Signpost.class);
    /** During a normal startup, clients wait in the listener's backlog and are then served. */
    private static final long PATIENCE_MILLIS = 2_000;
    private static final int POLL_MILLIS = 50;
    private static final int ANSWER_SECONDS = 10;
    private static final int LONGEST_FRAME = 64 * 1024;
    private static final int MOST_CONNECTIONS = 100;

    /** A bound listener that is not accepting connections yet. */
    @FunctionalInterface
    public interface Backlog {

        /** Returns the next connection, or null on a timeout. */
        SocketChannel poll(int millis) throws IOException;
    }

    private final Backlog backlog;
    private final TlsServer tls;
    private final String peerAddress;
    private final Semaphore connections = new Semaphore(MOST_CONNECTIONS);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param tls the listener's TLS context; null for plaintext
     * @param isStalled whether startup is waiting for other nodes
     */
    public Signpost(Backlog backlog, TlsServer tls, String peerAddress, BooleanSupplier isStalled) {
        this.backlog = backlog;
        this.tls = tls;
        this.peerAddress = peerAddress;
        this.thread = Thread.ofVirtual().name("startup redirector").start(() -> work(isStalled));
    }

    private void work(BooleanSupplier isStalled) {
        try {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS));
            while (!closed) {
                if (isStalled.getAsBoolean()) {
                    take(backlog.poll(POLL_MILLIS));
                } else {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                }
            }
        } catch (IOException failed) {
            LOG.warn("other nodes cannot find this one by its client address: {}", failed.toString());
        } finally {
            ended.complete(null);
        }
    }

    private void take(SocketChannel channel) throws IOException {
        if (channel != null && connections.tryAcquire()) {
            Thread.startVirtualThread(() -> answer(channel));
        } else if (channel != null) {
            channel.close();
        }
    }

    private void answer(SocketChannel channel) {
        CompletableFuture<Void> answered = PeerStream.closeAfter(ANSWER_SECONDS, channel);
        try (channel) {
            TlsChannel encrypted = tls == null ? null : new TlsChannel(channel, tls::engine);
            if (encrypted != null) {
                encrypted.handshake();
            }
            PeerStream stream = PeerStream.over(channel, encrypted);
            if (Hello.isOne(stream.read(LONGEST_FRAME))) {
                stream.write(PeerServer.elsewhere(peerAddress).position(Integer.BYTES));
            }
        } catch (IOException gone) {
            LOG.debug("{}: {}", channel, gone.toString());
        } finally {
            answered.complete(null);
            connections.release();
        }
    }

    /** Stops accepting. No connection is taken from the listener after this returns. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        ended.join();
    }
}
