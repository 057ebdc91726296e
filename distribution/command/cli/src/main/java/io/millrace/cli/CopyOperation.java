package io.millrace.cli;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a verify or a cutover on the node and waits for it. If the command ends first, it cancels the operation. */
record CopyOperation(Rest rest, String name) {
    private static final long POLL_MS = 200;
    private static final int START_POLLS = 150;
    /** A copy that was just resumed still shows as paused. */
    private static final int PAUSED_POLLS = 15;

    Map<?, ?> run(String type, Map<String, Boolean> flags) throws IOException, InterruptedException {
        for (int i = 0; i < START_POLLS && "starting".equals(status().get("state")); i++) {
            Thread.sleep(POLL_MS);
        }
        // A node of an earlier release rejects every field.
        Map<String, Boolean> body = new LinkedHashMap<>(flags);
        body.values().removeIf(set -> !set);
        AtomicBoolean waiting = new AtomicBoolean(true);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (waiting.get()) {
                System.err.println(abandon(type));
            }
        }));
        try {
            return await(type, ((Map<?, ?>) rest.sendJson("POST", Copy.path(name) + "/" + type, body)).get("id"));
        } finally {
            waiting.set(false);
        }
    }

    Map<?, ?> cancel() throws IOException {
        return (Map<?, ?>) rest.sendJson("POST", Copy.path(name) + "/cancel", Map.of());
    }

    private Map<?, ?> await(String type, Object id) throws IOException, InterruptedException {
        int paused = 0;
        while (paused < PAUSED_POLLS) {
            Thread.sleep(POLL_MS);
            Map<?, ?> status;
            try {
                status = status();
            } catch (IOException e) {
                throw new IOException(e.getMessage() + "; " + abandon(type), e);
            }
            if (!(status.get("operation") instanceof Map<?, ?> current) || !id.equals(current.get("id"))) {
                throw new IOException("copy " + name + " was restarted during the " + type + "; run the command again");
            } else if (current.get("result") instanceof Map<?, ?> result) {
                return result;
            } else if (current.get("error") != null) {
                throw new IOException(current.get("error").toString());
            }
            paused = "paused".equals(status.get("state")) ? paused + 1 : 0;
        }
        throw new IOException(
                "copy " + name + " is paused; run millrace connector resume " + name + "; " + abandon(type));
    }

    private String abandon(String type) {
        try {
            cancel();
            return "the " + type + " was canceled";
        } catch (IOException e) {
            return "the " + type + " could not be canceled: " + e.getMessage();
        }
    }

    private Map<?, ?> status() throws IOException {
        return (Map<?, ?>) rest.get(Copy.path(name));
    }
}
