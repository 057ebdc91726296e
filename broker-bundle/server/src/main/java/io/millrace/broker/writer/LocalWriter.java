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
    private static final int MAX_IN_FLIGHT_BYTES = 8 << 20;

    private final WriterRequests requests;
    private final LocalConnection connection;
    private final Function<String, Optional<Topic>> topics;
    private final Consumer<LogWriter> onClose;
    private final BlockingQueue<WriterOperation<?>> submitted = new LinkedBlockingQueue<>();
    private final BlockingQueue<WriterOperation<?>> served = new LinkedBlockingQueue<>();
    private final Set<WriterOperation<?>> pending = ConcurrentHashMap.newKeySet();
    /** Limits the bytes in flight. */
    private final Semaphore capacity = new Semaphore(MAX_IN_FLIGHT_BYTES);

    private volatile boolean closed;

    /** @param onClose called when the writer is closed */
    LocalWriter(
            String transactionalId,
            LocalConnection connection,
            Function<String, Optional<Topic>> topics,
            Consumer<LogWriter> onClose) {
        this.requests = new WriterRequests(transactionalId);
        this.connection = connection;
        this.topics = topics;
        this.onClose = onClose;
        Thread.ofVirtual().name("writer of " + transactionalId).start(this::serve);
        Thread.ofVirtual().name("responses for " + transactionalId).start(this::completeResponses);
    }

    @Override
    public Optional<Topic> topic(String name) {
        return topics.apply(name);
    }

    @Override
    public CompletableFuture<Void> create(String topic) {
        return submit(requests.create(topic));
    }

    @Override
    public CompletableFuture<Producer> open(Duration timeout) {
        return submit(requests.open(timeout));
    }

    @Override
    public CompletableFuture<List<Appended>> append(List<Batch> batches, Duration timeout) throws InterruptedException {
        int bytes = 0;
        for (Batch batch : batches) {
            bytes = Math.min(MAX_IN_FLIGHT_BYTES, bytes + batch.records().remaining());
        }
        if (!capacity.tryAcquire(bytes, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return CompletableFuture.failedFuture(new RefusedWriteException(
                    Errors.REQUEST_TIMED_OUT.code(),
                    "batches of " + MAX_IN_FLIGHT_BYTES + " bytes were not acknowledged within " + timeout.toMillis()
                            + " ms"));
        }
        int acquired = bytes;
        return submit(new AppendOperation(requests, batches, timeout.toNanos(), () -> capacity.release(acquired)));
    }

    @Override
    public CompletableFuture<Void> commit(Producer producer, Committer committer, List<Position> positions) {
        return submit(requests.commit(producer, committer, positions));
    }

    @Override
    public CompletableFuture<Producer> end(Producer producer, boolean commit) {
        return submit(requests.end(producer, commit));
    }

    private <T> CompletableFuture<T> submit(WriterOperation<T> operation) {
        pending.add(operation);
        submitted.add(operation);
        if (closed) {
            rejectClosed(operation);
        }
        return operation.result();
    }

    private void serve() {
        try {
            while (!closed) {
                WriterOperation<?> operation = submitted.take();
                try {
                    operation.serve(connection, () -> closed);
                    served.add(operation);
                } catch (RuntimeException e) {
                    fail(operation, e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void completeResponses() {
        try {
            while (!closed) {
                WriterOperation<?> operation = served.take();
                try {
                    operation.awaitResponse();
                    pending.remove(operation);
                } catch (RuntimeException e) {
                    fail(operation, e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void fail(WriterOperation<?> operation, RuntimeException cause) {
        LOG.error("request of an in-process writer failed", cause);
        pending.remove(operation);
        operation
                .result()
                .completeExceptionally(new RefusedWriteException(Errors.UNKNOWN_SERVER_ERROR.code(), cause.toString()));
    }

    private void rejectClosed(WriterOperation<?> operation) {
        operation
                .result()
                .completeExceptionally(
                        new RefusedWriteException(Errors.UNKNOWN_SERVER_ERROR.code(), "the writer is closed"));
    }

    @Override
    public void close() {
        closed = true;
        connection.close();
        // Wake both threads, so that they see the flag.
        submitted.add(WriterOperation.WAKEUP);
        served.add(WriterOperation.WAKEUP);
        capacity.release(MAX_IN_FLIGHT_BYTES);
        pending.forEach(this::rejectClosed);
        onClose.accept(this);
    }
}
