package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import io.millrace.broker.network.LocalConnection.Reply;
import io.millrace.broker.network.LocalConnection;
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
final class Append implements Order<List<Appended>> {

    private static final Set<Errors> PASSING = EnumSet.of(Errors.KAFKA_STORAGE_ERROR, Errors.NOT_ENOUGH_REPLICAS, Errors.CONCURRENT_TRANSACTIONS);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final WriterRequests requests;
    private final long patienceNanos;
    private final Runnable answered;
    private final CompletableFuture<List<Appended>> result = new CompletableFuture<>();
    private final List<Part> parts;
    /** The parts of the request in flight. */
    private List<Part> asked;
    /** Null if no response is pending. */
    private Reply reply;

    /** @param answered runs before the result completes */
    Append(WriterRequests requests, List<Batch> batches, long patienceNanos, Runnable answered) {
        this.requests = requests;
        this.patienceNanos = patienceNanos;
        this.answered = answered;
        this.parts = batches.stream().map(Part::new).toList();
    }

    @Override
    public CompletableFuture<List<Appended>> result() {
        return result;
    }

    @Override
    public void serve(LocalConnection connection, BooleanSupplier closed) throws InterruptedException {
        long began = System.nanoTime();
        asked = parts;
        while (true) {
            List<Batch> batches = asked.stream().map(part -> part.batch).toList();
            reply = connection.serve(requests.append(batches), bytes(batches));
            if (!reply.hasFailures()) {
                return;
            }
            read();
            asked = asked.stream().filter(Part::isWorthAnotherTry).toList();
            if (asked.isEmpty() || closed.getAsBoolean() || System.nanoTime() - began > patienceNanos) {
                return;
            }
            asked.forEach(part -> part.header.restore());
            LockSupport.parkNanos(this, PAUSE_NANOS);
        }
    }

    private static int bytes(List<Batch> batches) {
        int bytes = 0;
        for (Batch batch : batches) {
            bytes += batch.records().remaining();
        }
        return bytes;
    }

    private void read() throws InterruptedException {
        List<Appended> answers = requests.appended(asked.stream().map(part -> part.batch).toList(), (ProduceResponse) reply.await());
        for (int i = 0; i < answers.size(); i++) {
            asked.get(i).appended = answers.get(i);
        }
        reply = null;
    }

    @Override
    public void answer() throws InterruptedException {
        if (reply != null) {
            read();
        }
        List<Appended> all = new ArrayList<>();
        parts.forEach(part -> all.add(part.appended));
        answered.run();
        result.complete(all);
    }

    private static final class Part {

        private final Batch batch;
        private final FirstHeader header;
        private Appended appended;

        Part(Batch batch) {
            this.batch = batch;
            this.header = FirstHeader.of(batch);
        }

        boolean isWorthAnotherTry() {
            return PASSING.contains(Errors.forCode(appended.error()));
        }
    }
}
