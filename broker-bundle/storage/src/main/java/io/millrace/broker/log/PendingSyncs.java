package io.millrace.broker.log;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The journal writes and fsyncs in progress on one disk. A disk that hangs returns no error, so only their age shows it. */
final class PendingSyncs {

    /** Half of a client's default {@code request.timeout.ms}. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private final Map<Object, Long> startNanos = new ConcurrentHashMap<>();

    /** @param owner the journal, a log or the watchdog, which has one sync at a time */
    void started(Object owner, long nowNanos) {
        startNanos.put(owner, nowNanos);
    }

    void ended(Object owner) {
        startNanos.remove(owner);
    }

    /** Describes the oldest one, if it is over the limit. */
    Optional<String> stall(long nowNanos) {
        return startNanos.values().stream()
                .map(start -> Duration.ofNanos(nowNanos - start))
                .max(Duration::compareTo)
                .filter(age -> age.compareTo(LIMIT) >= 0)
                .map(age -> "the disk has not completed a sync for " + age.toSeconds()
                        + " s, so writes wait; check the disk and what else uses it");
    }
}
