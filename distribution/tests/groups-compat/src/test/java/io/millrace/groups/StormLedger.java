package io.millrace.groups;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** What the members of a storm own, have read and have committed, and the rules that they have seen broken. Thread-safe. */
final class StormLedger {

    /** @param validUntil the time until which the coordinator must consider the member alive */
    private record Owner(String member, long validUntil) {}

    private final Map<Integer, Owner> owners = new HashMap<>();
    private final Map<Integer, Long> committed = new HashMap<>();
    private final Set<Long> read = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final LongSupplier clock;
    private int handovers;
    private int lateAssignments;

    /** @param clock in nanoseconds */
    StormLedger(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Replaces what the member owns. A response that took longer than a session may be current or outdated, so its
     * partitions then have no known owner, unless one's session is still valid.
     */
    synchronized void own(String member, Set<Integer> partitions, long validUntil) {
        long now = clock.getAsLong();
        owners.entrySet()
                .removeIf(entry -> entry.getValue().member().equals(member) && !partitions.contains(entry.getKey()));
        if (validUntil < now) {
            lateAssignments += partitions.size();
            owners.entrySet()
                    .removeIf(entry -> partitions.contains(entry.getKey())
                            && entry.getValue().validUntil() < now);
            return;
        }
        for (int partition : partitions) {
            Owner before = owners.put(partition, new Owner(member, validUntil));
            if (before == null || !before.member().equals(member)) {
                handovers++;
                if (before != null && before.validUntil() > now) {
                    violations.add("partition " + partition + " is assigned to " + member + " while " + before.member()
                            + " owns it");
                }
            }
        }
    }

    synchronized boolean isOwnedByAnother(String member, int partition) {
        return owners.containsKey(partition) && !owners.get(partition).member().equals(member);
    }

    synchronized long committed(int partition) {
        return committed.getOrDefault(partition, 0L);
    }

    synchronized void committed(int partition, long offset) {
        committed.merge(partition, offset, Math::max);
    }

    synchronized void read(long id) {
        read.add(id);
    }

    synchronized boolean hasRead(Collection<Long> ids) {
        return read.containsAll(ids);
    }

    synchronized void violation(String what) {
        violations.add(what);
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    synchronized int lateAssignments() {
        return lateAssignments;
    }

    synchronized int handovers() {
        return handovers;
    }
}
