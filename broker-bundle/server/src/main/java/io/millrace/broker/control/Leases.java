package io.millrace.broker.control;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The leases that a controller has granted, by node. Immutable. */
final class Leases {

    private final LeaseTimes times;
    /** The expiry times, in milliseconds on the controller's clock. */
    private final TreeMap<Integer, Long> ends;

    private Leases(LeaseTimes times, TreeMap<Integer, Long> ends) {
        this.times = times;
        this.ends = ends;
    }

    /** A new controller does not know when the last heartbeats arrived, so it grants each node a full lease. */
    static Leases granted(LeaseTimes times, Collection<Integer> nodes, long now) {
        return new Leases(times, new TreeMap<>()).withNew(nodes, now);
    }

    /** Adds a full lease for each of these nodes that has none. */
    Leases withNew(Collection<Integer> nodes, long now) {
        TreeMap<Integer, Long> more = new TreeMap<>(ends);
        nodes.forEach(node -> more.putIfAbsent(node, now + times.granted()));
        return new Leases(times, more);
    }

    Leases renewed(int node, long now) {
        TreeMap<Integer, Long> changed = new TreeMap<>(ends);
        changed.put(node, now + times.granted());
        return new Leases(times, changed);
    }

    /** Retains only the leases of these nodes. */
    Leases of(Collection<Integer> nodes) {
        TreeMap<Integer, Long> fewer = new TreeMap<>(ends);
        fewer.keySet().retainAll(nodes);
        return new Leases(times, fewer);
    }

    boolean isValid(int node, long now) {
        return ends.getOrDefault(node, Long.MIN_VALUE) > now;
    }

    List<Integer> expired(long now) {
        return ends.entrySet().stream().filter(lease -> lease.getValue() <= now).map(Map.Entry::getKey).toList();
    }

    /** Returns the next expiry time; {@link Long#MAX_VALUE} if there is no lease. */
    long nextEnd() {
        return ends.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
    }
}
