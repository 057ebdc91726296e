package io.millrace.cli;

import io.millrace.cli.backup.TopicRestore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;

/** Fills a new topic through a node's {@code /imports} routes. Every request can be repeated, and is while that may help. */
record RestImport(Rest rest, String id) implements TopicRestore.Destination {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);

    private interface Request {
        Object send() throws IOException;
    }

    /** Creates the topic, or finds the one that an earlier run has left incomplete. */
    static RestImport begin(Rest rest, Map<String, Object> topic) throws IOException {
        // Fails at once on a wrong address or password.
        rest.get("/");
        try {
            Map<?, ?> begun = (Map<?, ?>) retry(() -> rest.sendJson("POST", "/imports", topic));
            return new RestImport(rest, (String) begun.get("id"));
        } catch (Rest.Refusal e) {
            throw switch (e.status()) {
                case 404 ->
                    new IOException(
                            "--topic needs Millrace's own broker, but the node runs with --kafka or is of an earlier"
                                    + " release; restore the whole backup with --data instead",
                            e);
                case 409 -> new IOException(e.getMessage() + "; --as gives the restored topic another name", e);
                default ->
                    e.getMessage().contains("requires an object store")
                            ? new IOException(e.getMessage() + ", or add --config remote.storage.enable=false", e)
                            : e;
            };
        }
    }

    @Override
    public long append(int partition, long startOffset, long expectedEnd, byte[] batches) throws IOException {
        String path = "/imports/" + id + "/partitions/" + partition + "?start_offset=" + startOffset + "&end_offset="
                + expectedEnd;
        Map<?, ?> appended = (Map<?, ?>) retry(() -> rest.sendBytes("POST", path, batches));
        return ((Number) appended.get("end_offset")).longValue();
    }

    void complete() throws IOException {
        retry(() -> rest.send("POST", "/imports/" + id + "/complete", null));
    }

    private static Object retry(Request request) throws IOException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return request.send();
            } catch (IOException e) {
                boolean isFinal =
                        e instanceof Rest.Refusal refusal && (refusal.status() < 502 || refusal.status() > 504);
                if (isFinal || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            try {
                Thread.sleep(RETRY_BACKOFF);
            } catch (InterruptedException _) {
                throw new InterruptedIOException("the restore was cancelled");
            }
        }
    }
}
