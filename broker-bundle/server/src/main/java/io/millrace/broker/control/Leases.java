package io.millrace.broker.control;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The leases that a controller has granted, by node. Immutable. */
final class Leases {

    private final LeaseTimes times;
    /** The expiry times, in milliseconds on the controller's clock. */
    private final TreeMap<Integer, Long> expiries;

    private Leases(LeaseTimes times, TreeMap<Integer, Long> expiries) {
        this.times = times;
        this.expiries = expiries;
    }

    /** A new controller does not know when the last heartbeats arrived, so it grants each node a full lease. */
    static Leases granted(LeaseTimes times, Collection<Integer> nodes, long now) {
        return new Leases(times, new TreeMap<>()).withNew(nodes, now);
    }

    /** Adds a full lease for each of these nodes that has none. */
    Leases withNew(Collection<Integer> nodes, long now) {
        TreeMap<Integer, Long> copy = new TreeMap<>(expiries);
        nodes.forEach(node -> copy.putIfAbsent(node, now + times.sessionTimeout()));
        return new Leases(times, copy);
    }

    Leases renewed(int node, long now) {
        TreeMap<Integer, Long> changed = new TreeMap<>(expiries);
        changed.put(node, now + times.sessionTimeout());
        return new Leases(times, changed);
    }

    /** Retains only the leases of these nodes. */
    Leases retaining(Collection<Integer> nodes) {
        TreeMap<Integer, Long> copy = new TreeMap<>(expiries);
        copy.keySet().retainAll(nodes);
        return new Leases(times, copy);
    }

    boolean isValid(int node, long now) {
        return expiries.getOrDefault(node, Long.MIN_VALUE) > now;
    }

    List<Integer> expired(long now) {
        return expiries.entrySet().stream()
                .filter(lease -> lease.getValue() <= now)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the next expiry time; {@link Long#MAX_VALUE} if there is no lease. */
    long nextExpiry() {
        return expiries.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
    }
}
