package io.millrace.api.cluster;

import io.millrace.api.cluster.SharedWork.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntBiFunction;

/**
 * Assigns parts to members, sticky and cooperative. A part stays with its owner as long as the load is balanced. A part
 * that moves is first revoked, and is assigned to its new owner in a later rebalance, once it has stopped. Pure.
 */
public final class StickyAssignor<M extends Comparable<M>> {

    /**
     * What a member holds.
     *
     * @param available whether it may run parts; if not, its parts are revoked
     * @param revoking the parts that were revoked from it and are still stopping
     */
    public record Holder(boolean available, Set<Part> assigned, Set<Part> revoking) {}

    private static final Comparator<Part> ORDER =
            Comparator.comparing(Part::work).thenComparingLong(Part::version).thenComparingInt(Part::number);

    private final Map<M, Set<Part>> assigned = new TreeMap<>();
    private final Map<String, Long> versions = new HashMap<>();
    private final Set<Part> held = new HashSet<>();

    private final ToIntBiFunction<M, Part> cost;

    /** @param members by member id */
    private StickyAssignor(Map<M, Holder> members, ToIntBiFunction<M, Part> cost) {
        this.cost = cost;
        members.forEach((name, member) -> {
            if (member.available()) {
                assigned.put(name, new TreeSet<>(ORDER));
            }
        });
    }

    /**
     * @param plan all parts to run; null if not known yet, in which case every member keeps its parts
     * @return the parts of each member, omitting members that are not available
     */
    public static <M extends Comparable<M>> Map<M, Set<Part>> assign(Set<Part> plan, Map<M, Holder> members) {
        return assign(plan, members, (_, _) -> 0);
    }

    /** @param cost breaks ties: a part is revoked where its cost is highest, and assigned where it is lowest */
    public static <M extends Comparable<M>> Map<M, Set<Part>> assign(
            Set<Part> plan, Map<M, Holder> members, ToIntBiFunction<M, Part> cost) {
        StickyAssignor<M> assignor = new StickyAssignor<>(members, cost);
        assignor.retainCurrent(plan, members);
        if (plan != null && !assignor.assigned.isEmpty()) {
            assignor.revokeSurplus(plan.size());
            assignor.assignUnowned(plan);
        }
        return assignor.assigned;
    }

    private void retainCurrent(Set<Part> plan, Map<M, Holder> members) {
        Map<M, Holder> ordered = new TreeMap<>(members);
        ordered.values().forEach(member -> member.revoking().forEach(this::hold));
        ordered.forEach((name, member) -> {
            for (Part part : member.assigned()) {
                boolean free = held.add(part);
                versions.merge(part.work(), part.version(), (one, other) -> one.equals(other) ? one : Long.valueOf(-1));
                if (free && member.available() && (plan == null || plan.contains(part))) {
                    assigned.get(name).add(part);
                }
            }
        });
    }

    private void hold(Part part) {
        held.add(part);
        versions.merge(part.work(), part.version(), (one, other) -> one.equals(other) ? one : Long.valueOf(-1));
    }

    /** Revokes parts from members that have more than their even share. */
    private void revokeSurplus(int parts) {
        int quota = parts / assigned.size();
        int remainder = parts % assigned.size();
        List<M> loaded = new ArrayList<>(assigned.keySet());
        loaded.sort(Comparator.comparingInt((M member) -> assigned.get(member).size())
                .reversed());
        for (int i = 0; i < loaded.size(); i++) {
            Set<Part> owned = assigned.get(loaded.get(i));
            while (owned.size() > quota + (i < remainder ? 1 : 0)) {
                owned.remove(pickSurplus(loaded.get(i), owned));
            }
        }
    }

    /** Picks a part of the work that the member has most parts of, so that each work spreads over the members. */
    private Part pickSurplus(M member, Set<Part> owned) {
        Map<String, Integer> counts = new HashMap<>();
        owned.forEach(part -> counts.merge(part.work(), 1, Integer::sum));
        return owned.stream()
                .max(Comparator.comparingInt((Part part) -> counts.get(part.work()))
                        .thenComparingInt(part -> cost.applyAsInt(member, part))
                        .thenComparing(ORDER.reversed()))
                .orElseThrow();
    }

    private void assignUnowned(Set<Part> plan) {
        plan.stream()
                .sorted(ORDER)
                .filter(part ->
                        !held.contains(part) && versions.getOrDefault(part.work(), part.version()) == part.version())
                .forEach(part -> assigned.get(leastLoaded(part)).add(part));
    }

    private M leastLoaded(Part part) {
        return assigned.keySet().stream()
                .min(Comparator.comparingInt((M member) -> assigned.get(member).size())
                        .thenComparingLong(member -> of(part.work(), assigned.get(member)))
                        .thenComparingInt(member -> cost.applyAsInt(member, part)))
                .orElseThrow();
    }

    /** Returns the parts in a stable order, so that unchanged member metadata serializes to the same bytes. */
    public static Set<Part> ordered(Set<Part> parts) {
        Set<Part> ordered = new TreeSet<>(ORDER);
        ordered.addAll(parts);
        return ordered;
    }

    private static long of(String work, Set<Part> owned) {
        return owned.stream().filter(part -> part.work().equals(work)).count();
    }
}
