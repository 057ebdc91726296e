package io.millrace.broker.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client side for {@link Call}s to one address. Connects and reconnects on demand. If a send fails, a one-way
 * message is dropped and a request fails. Thread-safe; never blocks.
 */
final class PeerLink implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    static final long ONE_WAY_ID = 0;
    private static final int MAX_QUEUED = 4096;
    private static final byte[] EMPTY = {};

    private record Outgoing(long id, ByteBuffer frame) {}

    /** Resolved for each connection, because a host name may resolve late or to a new address. */
    private final String address;

    private final Supplier<Hello> hello;
    private final PeerAuthenticator authenticator;
    private final IntSupplier oldestVersion;
    private final LinkedBlockingQueue<Outgoing> queue = new LinkedBlockingQueue<>(MAX_QUEUED);
    private final Map<Long, CompletableFuture<ByteBuffer>> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong(ONE_WAY_ID);
    private final PeerKeepAlive keepAlive =
            new PeerKeepAlive(() -> request(Call.PING, EMPTY, PeerKeepAlive.TIMEOUT_MILLIS));
    private volatile PeerStream stream;
    private volatile boolean closed;

    PeerLink(String address, Supplier<Hello> hello, PeerAuthenticator authenticator, IntSupplier oldestVersion) {
        this.oldestVersion = oldestVersion;
        this.address = address;
        this.hello = hello;
        this.authenticator = authenticator;
        PeerThreads.start("link to node at " + address, this::run);
    }

    /** Closes another connection to the same node when the node stops responding to keep-alive probes. */
    void watch(PeerStream other) {
        keepAlive.watch(other);
    }

    void sendOneWay(Call call, byte[] message) {
        // Drop the message if the queue is full: it would arrive too late anyway.
        queue.offer(new Outgoing(ONE_WAY_ID, frame(ONE_WAY_ID, call, message)));
    }

    /**
     * Sends a request. Fails with {@link PeerRejectedException} if the other node rejects it, or with another
     * {@link IOException} if the outcome is unknown.
     */
    CompletableFuture<ByteBuffer> request(Call call, byte[] payload, long timeoutMillis) {
        long id = lastId.incrementAndGet();
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        pending.put(id, response);
        if (closed || !queue.offer(new Outgoing(id, frame(id, call, payload)))) {
            response.completeExceptionally(new IOException(
                    "cannot send to the node at " + address + ": the link is closed or its queue is full"));
        }
        return response.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS).whenComplete((_, _) -> pending.remove(id));
    }

    private static ByteBuffer frame(long id, Call call, byte[] bytes) {
        return ByteBuffer.allocate(Long.BYTES + 1 + bytes.length)
                .putLong(id)
                .put(call.number())
                .put(bytes)
                .flip();
    }

    private void run() {
        while (!closed) {
            try {
                Outgoing next = queue.take();
                if (closed) {
                    return;
                }
                send(next);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void send(Outgoing next) {
        try {
            PeerStream open = stream;
            if (open == null) {
                open = PeerServer.connect(
                        PeerLinks.parse(address), hello.get(), authenticator, oldestVersion.getAsInt());
                stream = open;
                PeerStream reading = open;
                PeerThreads.start("responses from node at " + address, () -> read(reading));
                keepAlive.watch(reading);
            }
            open.write(next.frame);
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot send to the node at {}: {}", address, e.toString());
            fail(next, e);
            disconnect(stream);
            // Fail the queued calls too: their senders time out soon, or retry.
            for (Outgoing lost = queue.poll(); lost != null; lost = queue.poll()) {
                fail(lost, e);
            }
        }
    }

    private void fail(Outgoing lost, Exception reason) {
        CompletableFuture<ByteBuffer> response = pending.get(lost.id);
        if (response != null) {
            response.completeExceptionally(reason);
        }
    }

    private void read(PeerStream from) {
        try {
            while (true) {
                ByteBuffer frame = from.read();
                CompletableFuture<ByteBuffer> response = pending.get(frame.getLong());
                boolean isRejected = frame.get() == CallServer.REJECTION;
                if (response == null) {
                    continue;
                }
                if (isRejected) {
                    response.completeExceptionally(new PeerRejectedException(
                            StandardCharsets.UTF_8.decode(frame).toString()));
                } else {
                    response.complete(frame);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("connection to the node at {} closed: {}", address, e.toString());
            disconnect(from);
            IOException lost =
                    new IOException("the connection to the node at " + address + " was closed: " + e.getMessage());
            pending.values().forEach(response -> response.completeExceptionally(lost));
        }
    }

    private void disconnect(PeerStream old) {
        if (old != null) {
            old.close();
            if (stream == old) {
                stream = null;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        disconnect(stream);
        queue.offer(new Outgoing(ONE_WAY_ID, null));
        IOException e = new IOException("this node is shutting down");
        pending.values().forEach(response -> response.completeExceptionally(e));
    }
}
