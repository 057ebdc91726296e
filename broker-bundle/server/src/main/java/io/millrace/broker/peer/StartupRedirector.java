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
public final class StartupRedirector implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupRedirector.class);
    /** During a normal startup, clients wait in the listener's backlog and are then served. */
    private static final long INITIAL_DELAY_MILLIS = 2_000;

    private static final int POLL_MILLIS = 50;
    private static final int TIMEOUT_SECONDS = 10;
    private static final int MAX_FRAME_BYTES = 64 * 1024;
    private static final int MAX_CONNECTIONS = 100;

    /** A bound listener that is not accepting connections yet. */
    @FunctionalInterface
    public interface Backlog {

        /** Returns the next connection, or null on a timeout. */
        SocketChannel poll(int millis) throws IOException;
    }

    private final Backlog backlog;
    private final TlsServer tls;
    private final String peerAddress;
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param tls the listener's TLS context; null for plaintext
     * @param isStalled whether startup is waiting for other nodes
     */
    public StartupRedirector(Backlog backlog, TlsServer tls, String peerAddress, BooleanSupplier isStalled) {
        this(backlog, tls, peerAddress, isStalled, INITIAL_DELAY_MILLIS);
    }

    /** For a startup that is known to wait for other nodes. */
    public StartupRedirector(Backlog backlog, TlsServer tls, String peerAddress) {
        this(backlog, tls, peerAddress, () -> true, 0);
    }

    private StartupRedirector(
            Backlog backlog, TlsServer tls, String peerAddress, BooleanSupplier isStalled, long delayMillis) {
        this.backlog = backlog;
        this.tls = tls;
        this.peerAddress = peerAddress;
        this.thread = Thread.ofVirtual().name("startup redirector").start(() -> run(isStalled, delayMillis));
    }

    private void run(BooleanSupplier isStalled, long delayMillis) {
        try {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delayMillis));
            while (!closed) {
                if (isStalled.getAsBoolean()) {
                    dispatch(backlog.poll(POLL_MILLIS));
                } else {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                }
            }
        } catch (IOException e) {
            LOG.warn("other nodes cannot find this one by its client address: {}", e.toString());
        } finally {
            stopped.complete(null);
        }
    }

    private void dispatch(SocketChannel channel) throws IOException {
        if (channel != null && connections.tryAcquire()) {
            Thread.startVirtualThread(() -> redirect(channel));
        } else if (channel != null) {
            channel.close();
        }
    }

    private void redirect(SocketChannel channel) {
        CompletableFuture<Void> done = PeerStream.closeAfter(TIMEOUT_SECONDS, channel);
        try (channel) {
            TlsChannel encrypted = tls == null ? null : new TlsChannel(channel, tls::engine);
            if (encrypted != null) {
                encrypted.handshake();
            }
            PeerStream stream = PeerStream.over(channel, encrypted);
            if (Hello.isHello(stream.read(MAX_FRAME_BYTES))) {
                stream.write(PeerServer.redirect(peerAddress).position(Integer.BYTES));
            }
        } catch (IOException e) {
            LOG.debug("{}: {}", channel, e.toString());
        } finally {
            done.complete(null);
            connections.release();
        }
    }

    /** Stops accepting. No connection is taken from the listener after this returns. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        stopped.join();
    }
}
