package io.millrace.broker.mirror.control;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A verification, promotion or realignment, on a thread of its own. It is lost with its node, and is then started again
 * by its client. A cancellation does not interrupt the thread, which may be writing the metadata. Thread-safe.
 */
final class Operation {

    private static final Logger LOG = LoggerFactory.getLogger(Operation.class);
    private static final Duration POLL = Duration.ofMillis(200);

    private final String id = UUID.randomUUID().toString();
    private final String type;
    private volatile boolean canceled;
    private volatile String waiting;
    private volatile Map<String, Object> result;
    private volatile String error;

    Operation(String type) {
        this.type = type;
    }

    void start(String mirror, Function<Operation, Map<String, Object>> work, Runnable onEnd) {
        MirrorControl.startThread("mirror " + mirror + " " + type, () -> {
            try {
                result = work.apply(this);
                LOG.info("the {} of mirror {} has ended", type, mirror);
            } catch (RuntimeException e) {
                error = e.getMessage() == null ? e.toString() : e.getMessage();
                LOG.warn("the {} of mirror {} has failed: {}", type, mirror, error);
            } finally {
                error = result == null && error == null ? "the " + type + " has failed; see the node's log" : error;
                onEnd.run();
            }
        });
    }

    String type() {
        return type;
    }

    boolean isRunning() {
        return result == null && error == null;
    }

    void cancel() {
        canceled = true;
    }

    /** @throws CancellationException if the operation was canceled */
    void checkCanceled() {
        if (canceled) {
            throw new CancellationException("the " + type + " was canceled");
        }
    }

    /** Sleeps for a moment. @param reason shown to the client; null to show nothing new */
    void pause(String reason) {
        waiting = reason == null ? waiting : reason;
        LockSupport.parkNanos(POLL.toNanos());
        checkCanceled();
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("type", type);
        json.put("state", result != null ? "done" : error != null ? "failed" : "running");
        json.put("waiting", isRunning() ? waiting : null);
        json.put("result", result);
        json.put("error", error);
        return json;
    }
}
