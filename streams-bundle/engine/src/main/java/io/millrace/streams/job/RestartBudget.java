package io.millrace.streams.job;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** How often and how soon a failing job is started again: after 1, 2, 4 ... at most 30 s, six times in ten minutes. */
final class RestartBudget {

    private static final int RESTARTS = 6;
    private static final long WINDOW_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long LONGEST_MILLIS = 30_000;

    private final Deque<Long> failures = new ArrayDeque<>();

    /**
     * @param now of a clock that is never set, as {@link System#nanoTime}: only differences count
     * @return how long to wait before the next start; empty if the budget is spent
     */
    Optional<Duration> failed(long now) {
        while (!failures.isEmpty() && now - failures.peekFirst() > WINDOW_NANOS) {
            failures.removeFirst();
        }
        if (failures.size() >= RESTARTS) {
            return Optional.empty();
        }
        failures.addLast(now);
        return Optional.of(Duration.ofMillis(Math.min(LONGEST_MILLIS, 1_000L << (failures.size() - 1))));
    }
}
