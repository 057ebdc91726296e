package io.millrace.jdbc.source;

import java.util.Map;
import java.util.TreeMap;

/**
 * Approximates the open transactions of a database that does not expose them. A transaction with a lower key than a
 * visible row was already open when that row was seen. If no transaction outlasts the delay, all such transactions have
 * ended after it. Has no clock.
 */
final class CommitDelay {

    private final long delayNanos;
    /** For each poll, the time by which the transactions open at that poll have ended. */
    private final Map<String, Long> deadlines = new TreeMap<>();

    private long polls;

    CommitDelay(long delayMs) {
        this.delayNanos = delayMs * 1_000_000;
    }

    /** Returns one entry that stands for all currently open transactions. */
    Map<String, String> writers(long nowNanos) {
        if (delayNanos == 0) {
            return Map.of();
        }
        String name = "poll " + polls++;
        deadlines.put(name, nowNanos + delayNanos);
        return Map.of(name, "transactions younger than " + delayNanos / 1_000_000 + " ms");
    }

    /** Returns the entries whose transactions may still be open. */
    Map<String, String> running(long nowNanos) {
        deadlines.values().removeIf(end -> end - nowNanos <= 0);
        Map<String, String> running = new TreeMap<>();
        deadlines.keySet().forEach(name -> running.put(name, "transactions that may still be open"));
        return running;
    }
}
