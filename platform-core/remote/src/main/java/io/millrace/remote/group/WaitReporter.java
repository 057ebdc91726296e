package io.millrace.remote.group;

/** Tracks why this node is waiting and when to log it: at the start, once a minute, at the end. Pure, thread-safe. */
public final class WaitReporter {

    private static final long MINUTE_MILLIS = 60_000;

    private final String subject;
    private String reason = "";
    private long startedAtMs;
    private long lastLoggedMs;

    /** @param subject what the node waits for, such as {@code the Kafka cluster} */
    public WaitReporter(String subject) {
        this.subject = subject;
    }

    /** Returns why the node is waiting, or an empty string if it is not. */
    public synchronized String reason() {
        return reason;
    }

    /**
     * Records that the node is waiting, or still waiting.
     *
     * @return the line to log; empty if none is due
     */
    public synchronized String onWaiting(String newReason, long nowMillis) {
        if (reason.isEmpty()) {
            startedAtMs = nowMillis;
        }
        boolean isNew = !newReason.equals(reason);
        reason = newReason;
        if (!isNew && nowMillis - lastLoggedMs < MINUTE_MILLIS) {
            return "";
        }
        lastLoggedMs = nowMillis;
        // The launcher matches "this node waits for the " to return from a background start.
        return "this node waits for " + subject + ": " + newReason
                + (isNew ? "" : ", for " + seconds(nowMillis) + " s so far");
    }

    /** @return the line to log; empty if the node was not waiting */
    public synchronized String onFinished(long nowMillis) {
        if (reason.isEmpty()) {
            return "";
        }
        String line = "finished waiting for " + subject + " after " + seconds(nowMillis) + " s";
        reason = "";
        return line;
    }

    private long seconds(long nowMillis) {
        return (nowMillis - startedAtMs) / 1_000;
    }
}
