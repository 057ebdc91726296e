package io.millrace.kernel.pipeline;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Connects the reported objects through their topics, and derives what depends on an object's inputs. Cycles are allowed. */
final class FlowGraph {

    private static final Comparator<Id> BY_NAME = Comparator.comparing(Id::name).thenComparing(Id::kind);

    private final Map<Id, Report> reports = new HashMap<>();
    private final Map<Id, Id> owners = new HashMap<>();
    /** The direct inputs of objects and of topics. */
    private final Map<Id, List<Id>> feeds = new HashMap<>();

    private final Map<Id, Set<Id>> upstream = new HashMap<>();

    FlowGraph(Collection<Report> all) {
        all.forEach(report -> reports.merge(report.id(), report, FlowGraph::newer));
        reports.values().forEach(report -> report.parts().forEach(part -> owners.put(part, report.id())));
        for (Report report : reports.values()) {
            if (!owners.containsKey(report.id())) {
                feedsOf(report.id()).addAll(visible(report, report.inputs()));
                // Two objects that use the same database need not use the same tables.
                visible(report, report.outputs()).stream()
                        .filter(output -> output.kind().equals("topic"))
                        .forEach(topic -> feedsOf(topic).add(report.id()));
            }
        }
    }

    /** A node that has just started knows less of the past than the others, however new its report is. */
    private static Report newer(Report one, Report other) {
        if (one.atLeast() != other.atLeast()
                && Objects.equals(one.problem(), other.problem())
                && Math.max(one.ageMs(), other.ageMs()) < Tracks.OUTDATED_MS) {
            return one.atLeast() ? other : one;
        }
        return other.ageMs() < one.ageMs() ? other : one;
    }

    boolean contains(Id id) {
        return reports.containsKey(id);
    }

    /** Returns all objects, inputs before their readers. */
    List<Step> steps() {
        return reports.keySet().stream()
                .sorted(Comparator.<Id>comparingInt(id -> upstream(id).size()).thenComparing(BY_NAME))
                .map(id -> step(reports.get(id)))
                .toList();
    }

    /** Returns the other objects whose records reach this one, nearest first. */
    Set<Id> upstream(Id id) {
        return upstream.computeIfAbsent(id, _ -> {
            Set<Id> seen = new LinkedHashSet<>();
            Deque<Id> open = new ArrayDeque<>(List.of(id));
            while (!open.isEmpty()) {
                feeds.getOrDefault(open.poll(), List.of()).stream()
                        .filter(seen::add)
                        .forEach(open::add);
            }
            seen.remove(id);
            seen.retainAll(reports.keySet());
            return seen;
        });
    }

    private Step step(Report report) {
        Id id = report.id();
        Optional<Freshness> inputs = upstream(id).stream()
                .map(input -> reports.get(input).freshness().orElse(Freshness.UNKNOWN))
                .reduce(Freshness::worse);
        Optional<Freshness> freshness = report.freshness()
                .map(own -> inputs.map(own::worse).orElse(own))
                .or(() -> inputs.filter(known -> known.millis() > 0).map(known -> new Freshness(known.millis(), true)));
        boolean isFirstStuck = isFirstStuck(id);
        return new Step(
                id.kind(),
                id.name(),
                report.subtitle(),
                report.state(),
                visible(report, report.inputs()),
                visible(report, report.outputs()),
                report.parts(),
                owners.get(id),
                report.lag(),
                report.rate(),
                freshness.map(Freshness::seconds).orElse(null),
                freshness.map(Freshness::atLeast).orElse(false),
                report.problem(),
                isFirstStuck,
                isFirstStuck
                        ? null
                        : upstream(id).stream()
                                .filter(this::isFirstStuck)
                                .findFirst()
                                .orElse(null),
                report.node(),
                report.ageMs());
    }

    /** All stuck objects of one cycle are first. */
    private boolean isFirstStuck(Id id) {
        return reports.get(id).stuck()
                && !owners.containsKey(id)
                && upstream(id).stream()
                        .noneMatch(input ->
                                reports.get(input).stuck() && !upstream(input).contains(id));
    }

    /** Replaces parts by their owners. A part's own inputs and outputs stay as they are. */
    private List<Id> visible(Report report, List<Id> ids) {
        return owners.containsKey(report.id())
                ? ids
                : ids.stream()
                        .map(id -> owners.getOrDefault(id, id))
                        .filter(id -> !id.equals(report.id()))
                        .distinct()
                        .toList();
    }

    private List<Id> feedsOf(Id id) {
        return feeds.computeIfAbsent(id, _ -> new ArrayList<>());
    }
}
