package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import io.millrace.broker.network.LocalConnection;
import io.millrace.broker.network.LocalConnection.PendingResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Appends batches to several partitions. A batch that is rejected with a retriable error is retried before any later
 * request is served, so that sequence numbers stay in order. A failure after the append is not retried, because the
 * batch may or may not be in the log.
 */
final class AppendOperation implements WriterOperation<List<Appended>> {

    private static final Set<Errors> RETRIABLE =
            EnumSet.of(Errors.KAFKA_STORAGE_ERROR, Errors.NOT_ENOUGH_REPLICAS, Errors.CONCURRENT_TRANSACTIONS);
    private static final long RETRY_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final WriterRequests requests;
    private final long timeoutNanos;
    private final Runnable onResponse;
    private final CompletableFuture<List<Appended>> result = new CompletableFuture<>();
    private final List<Part> parts;
    /** The parts of the request in flight. */
    private List<Part> inFlight;
    /** Null if no response is pending. */
    private PendingResponse pending;

    /** @param onResponse runs before the result completes */
    AppendOperation(WriterRequests requests, List<Batch> batches, long timeoutNanos, Runnable onResponse) {
        this.requests = requests;
        this.timeoutNanos = timeoutNanos;
        this.onResponse = onResponse;
        this.parts = batches.stream().map(Part::new).toList();
    }

    @Override
    public CompletableFuture<List<Appended>> result() {
        return result;
    }

    @Override
    public void serve(LocalConnection connection, BooleanSupplier closed) throws InterruptedException {
        long start = System.nanoTime();
        inFlight = parts;
        while (true) {
            List<Batch> batches = inFlight.stream().map(part -> part.batch).toList();
            pending = connection.serve(requests.append(batches), bytes(batches));
            if (!pending.hasFailures()) {
                return;
            }
            readResponse();
            inFlight = inFlight.stream().filter(Part::isRetriable).toList();
            if (inFlight.isEmpty() || closed.getAsBoolean() || System.nanoTime() - start > timeoutNanos) {
                return;
            }
            inFlight.forEach(part -> part.header.restore());
            LockSupport.parkNanos(this, RETRY_BACKOFF_NANOS);
        }
    }

    private static int bytes(List<Batch> batches) {
        int bytes = 0;
        for (Batch batch : batches) {
            bytes += batch.records().remaining();
        }
        return bytes;
    }

    private void readResponse() throws InterruptedException {
        List<Appended> results = requests.appended(
                inFlight.stream().map(part -> part.batch).toList(), (ProduceResponse) pending.await());
        for (int i = 0; i < results.size(); i++) {
            inFlight.get(i).appended = results.get(i);
        }
        pending = null;
    }

    @Override
    public void awaitResponse() throws InterruptedException {
        if (pending != null) {
            readResponse();
        }
        List<Appended> all = new ArrayList<>();
        parts.forEach(part -> all.add(part.appended));
        onResponse.run();
        result.complete(all);
    }

    private static final class Part {

        private final Batch batch;
        private final OriginalHeader header;
        private Appended appended;

        Part(Batch batch) {
            this.batch = batch;
            this.header = OriginalHeader.of(batch);
        }

        boolean isRetriable() {
            return RETRIABLE.contains(Errors.forCode(appended.error()));
        }
    }
}
