package io.millrace.broker.mirror.control;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects what a step has to report. Not thread-safe.
 *
 * @param problems what should follow and does not; they prevent a cutover
 * @param warnings what does not follow either, but need not prevent one; both make a mirror unhealthy
 * @param notes what is left out by design
 */
record Findings(Set<String> problems, Set<String> warnings, Set<String> notes) {

    Findings() {
        this(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    Findings addAll(Findings other) {
        problems.addAll(other.problems);
        warnings.addAll(other.warnings);
        notes.addAll(other.notes);
        return this;
    }

    List<String> unhealthy() {
        return Stream.concat(problems.stream(), warnings.stream()).toList();
    }

    Map<String, Object> addTo(Map<String, Object> json) {
        json.put("problems", List.copyOf(problems));
        json.put("warnings", List.copyOf(warnings));
        json.put("notes", List.copyOf(notes));
        return json;
    }
}
