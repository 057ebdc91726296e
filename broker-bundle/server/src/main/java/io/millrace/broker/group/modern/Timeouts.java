package io.millrace.broker.group.modern;

import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.StateMachine;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;

/** The timeouts that Kafka's coordinator has scheduled, at most one per key. Deadlines are {@link Journal#ticks}. */
final class Timeouts implements CoordinatorTimer<CoordinatorRecord> {

    private static final long DEFAULT_BACKOFF_MS = 500;

    /** @param retry whether the operation is run again after the backoff if it fails */
    record Timeout(
            String key, long deadline, boolean retry, long backoffMs, TimeoutOperation<CoordinatorRecord> operation) {}

    private final ShardTime time;
    private final Map<String, Timeout> byKey = new HashMap<>();
    private final NavigableSet<Timeout> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Timeout::deadline).thenComparing(Timeout::key));

    Timeouts(ShardTime time) {
        this.time = time;
    }

    long nextDeadline() {
        return byDeadline.isEmpty() ? StateMachine.NEVER : byDeadline.first().deadline();
    }

    /** Removes and returns the earliest timeout that is due; null if none is. */
    Timeout poll() {
        if (nextDeadline() > time.ticks()) {
            return null;
        }
        Timeout due = byDeadline.first();
        cancel(due.key());
        return due;
    }

    void failed(Timeout timeout) {
        if (timeout.retry()) {
            schedule(
                    timeout.key(),
                    timeout.backoffMs(),
                    TimeUnit.MILLISECONDS,
                    true,
                    timeout.backoffMs(),
                    timeout.operation());
        }
    }

    @Override
    public void schedule(
            String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> operation) {
        schedule(key, delay, unit, retry, DEFAULT_BACKOFF_MS, operation);
    }

    @Override
    public void schedule(
            String key,
            long delay,
            TimeUnit unit,
            boolean retry,
            long backoffMs,
            TimeoutOperation<CoordinatorRecord> operation) {
        cancel(key);
        Timeout timeout = new Timeout(key, time.ticks() + unit.toMillis(delay), retry, backoffMs, operation);
        byKey.put(key, timeout);
        byDeadline.add(timeout);
    }

    @Override
    public void scheduleIfAbsent(
            String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> operation) {
        if (!isScheduled(key)) {
            schedule(key, delay, unit, retry, operation);
        }
    }

    @Override
    public void cancel(String key) {
        Timeout cancelled = byKey.remove(key);
        if (cancelled != null) {
            byDeadline.remove(cancelled);
        }
    }

    @Override
    public boolean isScheduled(String key) {
        return byKey.containsKey(key);
    }
}
