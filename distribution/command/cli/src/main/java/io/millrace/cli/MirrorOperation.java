package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs an operation of a mirror and waits for it. Starts it again if the node that ran it is lost, and cancels it if
 * the command ends first.
 */
record MirrorOperation(Rest rest, String name) {

    private static final Duration POLL = Duration.ofMillis(200);
    /** How long another node may need to take over. */
    private static final Duration TAKEOVER = Duration.ofSeconds(45);

    private interface Request {
        Object send() throws IOException;
    }

    Map<?, ?> run(String type, Map<String, Object> body) throws IOException, InterruptedException {
        AtomicBoolean waiting = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (waiting.get()) {
                System.err.println(abandon(type));
            }
        }));
        try {
            while (true) {
                Map<?, ?> started =
                        (Map<?, ?>) retry(() -> rest.sendJson("POST", Mirror.path(name) + "/" + type, body));
                waiting.set(true);
                Map<?, ?> result = await(started.get("id"));
                if (result != null) {
                    return result;
                }
                System.err.println("the " + type + " was interrupted; starting it again");
            }
        } finally {
            waiting.set(false);
        }
    }

    /** Returns null if the node no longer knows the operation. */
    private Map<?, ?> await(Object id) throws IOException, InterruptedException {
        Object shown = null;
        while (true) {
            Thread.sleep(POLL);
            Map<?, ?> operation = (Map<?, ?>) get(rest, Mirror.path(name) + "/operation");
            if (!id.equals(operation.get("id"))) {
                return null;
            } else if (operation.get("result") instanceof Map<?, ?> result) {
                return result;
            } else if (operation.get("error") instanceof String error) {
                throw new IOException(Printable.of(error));
            } else if (operation.get("waiting") instanceof String reason && !reason.equals(shown)) {
                System.err.println(Printable.of("waiting: " + reason));
                shown = reason;
            }
        }
    }

    Map<?, ?> cancel() throws IOException {
        return (Map<?, ?>) rest.sendJson("POST", Mirror.path(name) + "/cancel", Map.of());
    }

    private String abandon(String type) {
        try {
            cancel();
            return "the " + type + " was canceled";
        } catch (IOException e) {
            return "the " + type + " could not be canceled: " + e.getMessage();
        }
    }

    static Object get(Rest rest, String path) throws IOException {
        return retry(() -> rest.get(path));
    }

    private static Object retry(Request request) throws IOException {
        long deadline = System.nanoTime() + TAKEOVER.toNanos();
        while (true) {
            try {
                return request.send();
            } catch (Rest.Refusal e) {
                if (e.status() != 503 || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }
}
