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
 * The calling side for {@link Call}s to one address. Connects when there is something to send, and anew when the connection ended. What cannot be sent is
 * lost: messages silently, calls with a failure. Thread-safe; never blocks.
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

    /** Another connection to the same node, which ends when that gives no sign of life. */
    void watch(PeerStream other) {
        signs.watch(other);
    }

    void tell(Call call, byte[] message) {
        // A full queue is one that nobody reads: the message would come too late.
        waiting.offer(new Outgoing(NO_ANSWER, frame(NO_ANSWER, call, message)));
    }

    /** Fails with {@link RefusedException} if the other node does not do it, with another {@link IOException} if it is unknown whether it did. */
    CompletableFuture<ByteBuffer> ask(Call call, byte[] question, long timeoutMillis) {
        long id = lastId.incrementAndGet();
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        asked.put(id, answer);
        if (closed || !waiting.offer(new Outgoing(id, frame(id, call, question)))) {
            answer.completeExceptionally(new IOException("the node at " + address + " takes no calls"));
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
                Thread.ofVirtual().name("answers of node at " + address).start(() -> read(reading));
                signs.watch(reading);
            }
            open.write(next.frame);
        } catch (IOException | RuntimeException failed) {
            LOG.debug("node at {}: {}", address, failed.toString());
            fail(next, failed);
            ended(stream);
            // Likewise all that was to follow: whoever sent it does not wait for long, or sends it again.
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
            LOG.debug("node at {}: {}", address, gone.toString());
            ended(from);
            IOException lost = new IOException("the connection to the node at " + address + " ended: " + gone.getMessage());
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
        IOException stopped = new IOException("this node stops");
        asked.values().forEach(answer -> answer.completeExceptionally(stopped));
    }
}
