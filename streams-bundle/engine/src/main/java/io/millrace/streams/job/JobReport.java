package io.millrace.streams.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/** Merges the status that several nodes report for one job. Counters are summed and the worst state wins. */
final class JobReport {

    private static final List<String> SUMMED_FIELDS = List.of(
            "tasks",
            "restarts",
            "records",
            "records_per_second",
            "lag",
            "late_records",
            "dropped_records",
            "state_entries");

    private JobReport() {}

    /** @param reports each node's report by node id; must not be empty */
    static ObjectNode merge(SortedMap<Integer, JsonNode> reports) {
        ObjectNode merged = reports.values().stream()
                .min(Comparator.comparingInt(JobReport::rank))
                .orElseThrow()
                .deepCopy();
        reports.values()
                .forEach(report -> report.properties().stream()
                        .filter(field -> !merged.has(field.getKey()))
                        .forEach(field -> merged.set(field.getKey(), field.getValue())));
        SUMMED_FIELDS.stream()
                .filter(merged::has)
                .forEach(name -> merged.put(
                        name,
                        reports.values().stream()
                                .mapToLong(report -> report.path(name).asLong())
                                .sum()));
        if (reports.size() > 1) {
            ArrayNode nodes = merged.putArray("nodes");
            reports.forEach((id, report) -> nodes.addObject()
                    .put("id", id)
                    .put("state", state(report))
                    .put("tasks", report.path("tasks").asInt()));
        }
        return merged;
    }

    private static String state(JsonNode report) {
        return report.path("state").asText();
    }

    private static int rank(JsonNode report) {
        for (int rank = 0; rank < JobState.WORST_FIRST.size(); rank++) {
            if (JobState.WORST_FIRST.get(rank).name().equals(state(report))) {
                return rank;
            }
        }
        // An unknown state, reported by a newer release.
        return Integer.MAX_VALUE;
    }
}
