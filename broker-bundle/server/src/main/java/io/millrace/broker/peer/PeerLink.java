package io.millrace.broker.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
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
    static final long NO_ANSWER = 0;
    private static final int MOST_WAITING = 4096;
    private static final byte[] NOTHING = {};

    private record Outgoing(long id, ByteBuffer frame) {
    }

    private final InetSocketAddress address;
    private final Supplier<Hello> hello;
    private final Recognition recognition;
    private final IntSupplier oldestVersion;
    private final LinkedBlockingQueue<Outgoing> waiting = new LinkedBlockingQueue<>(MOST_WAITING);
    private final Map<Long, CompletableFuture<ByteBuffer>> asked = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong(NO_ANSWER);
    private final SignsOfLife signs = new SignsOfLife(() -> ask(Call.ALIVE, NOTHING, SignsOfLife.LIMIT_MILLIS));
    private volatile PeerStream stream;
    private volatile boolean closed;

    PeerLink(InetSocketAddress address, Supplier<Hello> hello, Recognition recognition, IntSupplier oldestVersion) {
        this.oldestVersion = oldestVersion;
        this.address = address;
        this.hello = hello;
        this.recognition = recognition;
        Thread.ofVirtual().name("link to node at " + address).start(this::work);
    }

    /** Closes another connection to the same node when the node stops responding to keep-alive probes. */
    void watch(PeerStream other) {
        signs.watch(other);
    }

    void tell(Call call, byte[] message) {
        // Drop the message if the queue is full: it would arrive too late anyway.
        waiting.offer(new Outgoing(NO_ANSWER, frame(NO_ANSWER, call, message)));
    }

    /**
     * Sends a request. Fails with {@link PeerRejectedException} if the other node rejects it, or with another
     * {@link IOException} if the outcome is unknown.
     */
    CompletableFuture<ByteBuffer> ask(Call call, byte[] question, long timeoutMillis) {
        long id = lastId.incrementAndGet();
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        asked.put(id, answer);
        if (closed || !waiting.offer(new Outgoing(id, frame(id, call, question)))) {
            answer.completeExceptionally(new IOException("cannot send to the node at " + address + ": the link is closed or its queue is full"));
        }
        return answer.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS).whenComplete((_, _) -> asked.remove(id));
    }

    private static ByteBuffer frame(long id, Call call, byte[] bytes) {
        return ByteBuffer.allocate(Long.BYTES + 1 + bytes.length).putLong(id).put(call.number()).put(bytes).flip();
    }

    private void work() {
        while (!closed) {
            try {
                Outgoing next = waiting.take();
                if (closed) {
                    return;
                }
                send(next);
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private void send(Outgoing next) {
        try {
            PeerStream open = stream;
            if (open == null) {
                open = PeerServer.call(address, hello.get(), recognition, oldestVersion.getAsInt());
                stream = open;
                PeerStream reading = open;
                Thread.ofVirtual().name("responses from node at " + address).start(() -> read(reading));
                signs.watch(reading);
            }
            open.write(next.frame);
        } catch (IOException | RuntimeException failed) {
            LOG.debug("cannot send to the node at {}: {}", address, failed.toString());
            fail(next, failed);
            ended(stream);
            // Fail the queued calls too: their senders time out soon, or retry.
            for (Outgoing lost = waiting.poll(); lost != null; lost = waiting.poll()) {
                fail(lost, failed);
            }
        }
    }

    private void fail(Outgoing lost, Exception reason) {
        CompletableFuture<ByteBuffer> answer = asked.get(lost.id);
        if (answer != null) {
            answer.completeExceptionally(reason);
        }
    }

    private void read(PeerStream from) {
        try {
            while (true) {
                ByteBuffer frame = from.read();
                CompletableFuture<ByteBuffer> answer = asked.get(frame.getLong());
                boolean refused = frame.get() == CallHost.REFUSAL;
                if (answer == null) {
                    continue;
                }
                if (refused) {
                    answer.completeExceptionally(new RefusedException(StandardCharsets.UTF_8.decode(frame).toString()));
                } else {
                    answer.complete(frame);
                }
            }
        } catch (IOException | RuntimeException gone) {
            LOG.debug("connection to the node at {} closed: {}", address, gone.toString());
            ended(from);
            IOException lost = new IOException("the connection to the node at " + address + " was closed: " + gone.getMessage());
            asked.values().forEach(answer -> answer.completeExceptionally(lost));
        }
    }

    private void ended(PeerStream old) {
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
        ended(stream);
        waiting.offer(new Outgoing(NO_ANSWER, null));
        IOException stopped = new IOException("this node is shutting down");
        asked.values().forEach(answer -> answer.completeExceptionally(stopped));
    }
}
