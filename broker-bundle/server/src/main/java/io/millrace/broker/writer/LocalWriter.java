package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.RefusedWriteException;
import io.millrace.broker.network.LocalConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-process writer on a single node. One thread serves its requests, like the reader of a connection, and another
 * awaits the responses. Neither is ever interrupted, because the first writes to log files.
 */
final class LocalWriter implements LogWriter {

    private static final Logger LOG = LoggerFactory.getLogger(LocalWriter.class);
    private static final int MOST_BYTES = 8 << 20;

    private final WriterRequests requests;
    private final LocalConnection connection;
    private final Function<String, Optional<Topic>> topics;
    private final Consumer<LogWriter> ended;
    private final BlockingQueue<Order<?>> asked = new LinkedBlockingQueue<>();
    private final BlockingQueue<Order<?>> served = new LinkedBlockingQueue<>();
    private final Set<Order<?>> unanswered = ConcurrentHashMap.newKeySet();
    /** Limits the bytes in flight. */
    private final Semaphore room = new Semaphore(MOST_BYTES);
    private volatile boolean closed;

    /** @param ended called when the writer is closed */
    LocalWriter(String transactionalId, LocalConnection connection, Function<String, Optional<Topic>> topics, Consumer<LogWriter> ended) {
        this.requests = new WriterRequests(transactionalId);
        this.connection = connection;
        this.topics = topics;
        this.ended = ended;
        Thread.ofVirtual().name("writer of " + transactionalId).start(this::serve);
        Thread.ofVirtual().name("responses for " + transactionalId).start(this::answer);
    }

    @Override
    public Optional<Topic> topic(String name) {
        return topics.apply(name);
    }

    @Override
    public CompletableFuture<Void> create(String topic) {
        return ask(requests.create(topic));
    }

    @Override
    public CompletableFuture<Producer> open(Duration timeout) {
        return ask(requests.open(timeout));
    }

    @Override
    public CompletableFuture<List<Appended>> append(List<Batch> batches, Duration patience) throws InterruptedException {
        int bytes = 0;
        for (Batch batch : batches) {
            bytes = Math.min(MOST_BYTES, bytes + batch.records().remaining());
        }
        if (!room.tryAcquire(bytes, patience.toNanos(), TimeUnit.NANOSECONDS)) {
            return CompletableFuture.failedFuture(new RefusedWriteException(Errors.REQUEST_TIMED_OUT.code(), "batches of " + MOST_BYTES
                    + " bytes were not acknowledged within " + patience.toMillis() + " ms"));
        }
        int taken = bytes;
        return ask(new Append(requests, batches, patience.toNanos(), () -> room.release(taken)));
    }

    @Override
    public CompletableFuture<Void> commit(Producer producer, Committer committer, List<Position> positions) {
        return ask(requests.commit(producer, committer, positions));
    }

    @Override
    public CompletableFuture<Producer> end(Producer producer, boolean commit) {
        return ask(requests.end(producer, commit));
    }

    private <T> CompletableFuture<T> ask(Order<T> order) {
        unanswered.add(order);
        asked.add(order);
        if (closed) {
            refuse(order);
        }
        return order.result();
    }

    private void serve() {
        try {
            while (!closed) {
                Order<?> order = asked.take();
                try {
                    order.serve(connection, () -> closed);
                    served.add(order);
                } catch (RuntimeException e) {
                    fail(order, e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void answer() {
        try {
            while (!closed) {
                Order<?> order = served.take();
                try {
                    order.answer();
                    unanswered.remove(order);
                } catch (RuntimeException e) {
                    fail(order, e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void fail(Order<?> order, RuntimeException broken) {
        LOG.error("request of an in-process writer failed", broken);
        unanswered.remove(order);
        order.result().completeExceptionally(new RefusedWriteException(Errors.UNKNOWN_SERVER_ERROR.code(), broken.toString()));
    }

    private void refuse(Order<?> order) {
        order.result().completeExceptionally(new RefusedWriteException(Errors.UNKNOWN_SERVER_ERROR.code(), "the writer is closed"));
    }

    @Override
    public void close() {
        closed = true;
        connection.close();
        // Wake both threads, so that they see the flag.
        asked.add(Order.NOTHING);
        served.add(Order.NOTHING);
        room.release(MOST_BYTES);
        unanswered.forEach(this::refuse);
        ended.accept(this);
    }
}
