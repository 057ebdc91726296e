package io.millrace.remote.group;

/** Tracks why this node is waiting and when to log it: at the start, once a minute, at the end. Pure, thread-safe. */
public final class Trouble {

    private static final long MINUTE_MILLIS = 60_000;

    private final String what;
    private String reason = "";
    private long beganAt;
    private long saidAt;

    /** @param prefix starts each line, such as {@code waiting for the cluster} */
    public Trouble(String what) {
        this.what = what;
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
    public synchronized String lasts(String why, long nowMillis) {
        if (reason.isEmpty()) {
            beganAt = nowMillis;
        }
        boolean isNew = !why.equals(reason);
        reason = why;
        if (!isNew && nowMillis - saidAt < MINUTE_MILLIS) {
            return "";
        }
        saidAt = nowMillis;
        return what + ": " + why + (isNew ? "" : ", for " + seconds(nowMillis) + " s so far");
    }

    /** @return the line to log; empty if the node was not waiting */
    public synchronized String ends(long nowMillis) {
        if (reason.isEmpty()) {
            return "";
        }
        String line = "finished " + what + " after " + seconds(nowMillis) + " s";
        reason = "";
        return line;
    }

    private long seconds(long nowMillis) {
        return (nowMillis - beganAt) / 1_000;
    }
}
