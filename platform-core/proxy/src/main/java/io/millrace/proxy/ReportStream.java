package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.DuplexBody;
import io.millrace.caller.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Writes delivery reports in order, each as soon as it is known, while the request is still being read. It has its own
 * thread, so that a client that reads nothing before it has sent everything does not block the request's reader.
 */
final class ReportStream implements AutoCloseable {

    /** Backpressure: reading the request pauses at this many unsent reports. */
    private static final int BACKLOG = 500_000;

    private static final CompletableFuture<byte[]> END = CompletableFuture.completedFuture(new byte[0]);

    private final BlockingQueue<CompletableFuture<byte[]>> reports = new LinkedBlockingQueue<>(BACKLOG);
    private final DuplexBody exchange;
    private Thread writer;
    private volatile IOException failure;

    ReportStream(DuplexBody exchange) {
        this.exchange = exchange;
    }

    static byte[] line(JsonNode report) {
        byte[] json = Json.bytes(report);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    /**
     * @param report never completes exceptionally
     * @throws IOException if the client has disconnected
     */
    void add(CompletableFuture<? extends JsonNode> report) throws IOException, InterruptedException {
        if (failure != null) {
            throw failure;
        }
        if (writer == null) {
            OutputStream out = exchange.respond(200, Map.of("Content-Type", "application/json"));
            writer = Thread.ofVirtual().name("http-reports").start(() -> write(out));
        }
        reports.put(report.thenApply(ReportStream::line));
    }

    boolean isEmpty() {
        return writer == null;
    }

    private void write(OutputStream out) {
        try {
            for (CompletableFuture<byte[]> report = reports.take(); report != END; report = reports.take()) {
                send(out, report.join());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** After a failure the reports are dropped, so that the reader is never stuck at a full queue. */
    private void send(OutputStream out, byte[] line) {
        if (failure != null) {
            return;
        }
        try {
            out.write(line);
            CompletableFuture<byte[]> next = reports.peek();
            if (next == null || next == END || !next.isDone()) {
                out.flush();
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /** Returns when every report has been written. */
    @Override
    public void close() {
        if (writer == null) {
            return;
        }
        try {
            reports.put(END);
            writer.join();
        } catch (InterruptedException _) {
            writer.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
