package io.millrace.broker.control;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The leases that a controller has granted, by node. Immutable. */
final class Leases {

    private final LeaseTimes times;
    /** When they end, in milliseconds of the controller's clock. */
    private final TreeMap<Integer, Long> ends;

    private Leases(LeaseTimes times, TreeMap<Integer, Long> ends) {
        this.times = times;
        this.ends = ends;
    }

    /** A new controller does not know when nodes were heard last, so each has a whole lease. */
    static Leases granted(LeaseTimes times, Collection<Integer> nodes, long now) {
        return new Leases(times, new TreeMap<>()).withNew(nodes, now);
    }

    /** With a whole lease for each of these nodes that never had one. */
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

    /** Without those of other nodes. */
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

    /** When the next one ends; {@link Long#MAX_VALUE} if there is none. */
    long nextEnd() {
        return ends.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
    }
}
