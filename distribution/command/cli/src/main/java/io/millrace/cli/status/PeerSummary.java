package io.millrace.cli.status;

import static io.millrace.cli.status.StatusSummary.objects;
import static io.millrace.cli.status.StatusSummary.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of other nodes that this node does not have. */
final class PeerSummary {

    /** Only the Connect leader has these. Other notes describe their own node, or are the same on all. */
    private static final Set<String> LEADER_NOTES = Set.of("connector", "warning");
    /** Each node has its own of these, even if their names are the same. */
    private static final Set<String> PER_NODE = Set.of("bundle", "log folder");

    private final Map<Map<?, ?>, Set<String>> nodesByFinding = new LinkedHashMap<>();

    PeerSummary(Map<?, ?> status, PipelineSummary pipeline) {
        Set<List<String>> own =
                objects(status.get("health")).stream().map(PeerSummary::subject).collect(Collectors.toSet());
        Map<List<String>, Map<?, ?>> tasks = new HashMap<>();
        for (Map<?, ?> row : objects(status.get("peer_health"))) {
            boolean isShown = StatusSummary.isProblem(row) || LEADER_NOTES.contains(text(row, "kind"));
            boolean isKnown = own.contains(subject(row)) && !PER_NODE.contains(text(row, "kind"));
            if (isShown && !isKnown) {
                Map<?, ?> finding = new HashMap<>(row);
                finding.remove("node");
                if (text(row, "kind").equals("task")) {
                    // The leader and the task's node both report it, each with its own countdown.
                    tasks.putIfAbsent(subject(row), finding);
                }
                pipeline.restate(tasks.getOrDefault(subject(row), finding))
                        .ifPresent(restated -> nodesByFinding
                                .computeIfAbsent(restated, _ -> new LinkedHashSet<>())
                                .add(text(row, "node")));
            }
        }
    }

    /** Returns the problems under a heading for the nodes that report them. */
    List<String> problems() {
        Map<Set<String>, List<String>> sections = new LinkedHashMap<>();
        nodesByFinding.forEach((finding, nodes) -> {
            if (StatusSummary.isProblem(finding)) {
                sections.computeIfAbsent(nodes, _ -> new ArrayList<>(List.of(heading(nodes))))
                        .addAll(StatusSummary.formatCheck(finding));
            }
        });
        return sections.values().stream().flatMap(List::stream).toList();
    }

    Stream<Map<?, ?>> notes() {
        return nodesByFinding.keySet().stream().filter(finding -> !StatusSummary.isProblem(finding));
    }

    private static String heading(Set<String> nodes) {
        return (nodes.size() == 1 ? "problems on node " : "problems on nodes ") + String.join(", ", nodes) + ":";
    }

    /** Nodes word the same problem differently, so the detail counts only where it lists the affected partitions. */
    private static List<String> subject(Map<?, ?> finding) {
        String kind = text(finding, "kind");
        String partitions = kind.equals("partitions") ? text(finding, "detail") : "";
        return List.of(kind, text(finding, "name"), text(finding, "state"), partitions);
    }
}
