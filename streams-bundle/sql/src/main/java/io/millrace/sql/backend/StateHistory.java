package io.millrace.sql.backend;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tells a state that persists from one that an object passes through, as in a restart. Thread-safe. */
final class StateHistory {

    private record Since(String state, long nanos) {}

    private final long thresholdNanos;
    /** By the id of the object. */
    private final Map<String, Since> states = new ConcurrentHashMap<>();

    StateHistory(Duration threshold) {
        this.thresholdNanos = threshold.toNanos();
    }

    void observe(String id, String state, long nanos) {
        states.merge(id, new Since(state, nanos), (old, now) -> old.state.equals(state) ? old : now);
    }

    /** Returns whether every observation has found this state, since one that is at least the threshold ago. */
    boolean persists(String id, String state, long nanos) {
        Since since = states.get(id);
        return since != null && since.state.equals(state) && nanos - since.nanos >= thresholdNanos;
    }

    void forgetAllExcept(Collection<String> ids) {
        states.keySet().retainAll(ids);
    }
}
