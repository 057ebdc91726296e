package io.millrace.cli.status;

import io.millrace.cli.record.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Summarizes the response of {@code GET /status}, with the pipeline and the other nodes' findings as fields, on one
 * screen. Problems come first. They and the warnings of tasks are never truncated.
 * Everything else is truncated to 24 lines of 100 columns.
 */
public final class StatusSummary {

    private static final int COLUMNS = 100;
    /** One line of the screen is left for the prompt. */
    private static final int LINES = 23;

    private static final List<String> WORST_FIRST = List.of("FAILED", "DEGRADED", "STARTING");
    private static final Set<String> PROBLEMS = Set.of("FAILED", "DEGRADED");
    private static final int MAX_LAGGING = 5;
    private static final int MIN_OBJECTS = 8;
    /** For the table's first and last line, the plugins, a note and the last line. */
    private static final int RESERVED_LINES = 6;

    private final Map<?, ?> status;
    private final PipelineSummary pipeline;
    private final PeerSummary peers;
    private final List<Map<?, ?>> checks;
    private final List<String> lines = new ArrayList<>();

    private StatusSummary(Map<?, ?> status) {
        this.status = status;
        this.pipeline = new PipelineSummary(status.get("pipeline"));
        this.peers = new PeerSummary(status, pipeline);
        this.checks = objects(status.get("health")).stream()
                .flatMap(check -> pipeline.restate(check).stream())
                .distinct()
                .toList();
    }

    /** @param data the node's data directory; null if it is not on this machine */
    public static List<String> of(Map<?, ?> status, String data) {
        StatusSummary summary = new StatusSummary(status);
        summary.addProblems();
        summary.addProcess(data);
        summary.addNodes();
        summary.addTieredStorage();
        summary.addWorkloads();
        summary.addNotes();
        return summary.lines.stream().map(Printable::of).toList();
    }

    private void addProblems() {
        lines.add("state: " + status.get("state"));
        lines.addAll(pipeline.problems());
        checks.stream()
                .filter(StatusSummary::isProblem)
                .sorted(Comparator.comparingInt(check -> WORST_FIRST.indexOf(text(check, "state"))))
                .forEach(check -> lines.addAll(formatCheck(check)));
        List<Map<?, ?>> lagging = objects(status.get("lagging"));
        if (!lagging.isEmpty()) {
            lines.add("lagging:");
            // Users look for their own topics, and internal ones would fill the list.
            lagging.stream()
                    .sorted(Comparator.comparing(
                            partition -> text(partition, "topic").matches("__.*|connect-(configs|offsets|status)")))
                    .limit(MAX_LAGGING)
                    .forEach(partition -> lines.add("  " + partition.get("topic") + " " + partition.get("partition")
                            + "  leader=" + partition.get("leader") + "  " + partition.get("not_in_sync")
                            + " not in the ISR"));
            if (lagging.size() > MAX_LAGGING) {
                lines.add("  and more; see --all");
            }
        }
        int stuck = objects(status.get("stuck_plugin_threads")).size();
        if (stuck > 0) {
            lines.add(stuck + (stuck == 1 ? " thread" : " threads")
                    + " of removed plugins did not stop; see 'millrace plugin leaks'");
        }
        if (status.get("peer_health_error") instanceof String error) {
            lines.add("  the problems of other nodes are unknown: " + error);
        }
        lines.addAll(peers.problems());
        lines.add("");
    }

    static boolean isProblem(Map<?, ?> check) {
        return PROBLEMS.contains(text(check, "state"));
    }

    /** Not wrapped, so that a command in it can be copied and a phrase can be searched for. */
    static List<String> formatCheck(Map<?, ?> check) {
        String state = text(check, "state");
        String detail = text(check, "detail");
        String line = (state.equals("OK") ? "" : state + " ") + text(check, "kind") + " " + text(check, "name")
                + (detail.isEmpty() ? "" : ": " + detail);
        return line.lines().map(part -> "  " + part).toList();
    }

    private void addProcess(String data) {
        Map<?, ?> listen = status.get("listen") instanceof Map<?, ?> addresses ? addresses : Map.of();
        long uptime = number(status, "uptime_ms");
        String http = text(listen, "http");
        lines.add("Millrace is running as process " + status.get("pid") + ", version " + status.get("version") + ", up "
                + formatDuration(Duration.ofMillis(uptime)));
        lines.add((listen.get("kafka") == null ? "" : "Kafka protocol on " + listen.get("kafka") + ", ") + "REST on "
                + (http.contains("://") ? http : "http://" + http)
                + (listen.get("sql") == null ? "" : ", SQL on " + listen.get("sql")));
        if (data != null) {
            lines.add("data in " + data);
        }
    }

    private void addNodes() {
        List<Map<?, ?>> nodes = objects(status.get("nodes"));
        if (checks.stream()
                .anyMatch(check -> text(check, "kind").equals("cluster")
                        && text(check, "name").equals("quorum"))) {
            // Only the controller fences nodes, so the metadata still lists the stopped ones as live.
            lines.add("nodes: " + nodes.size() + "; the state of nodes and partitions is unknown without a quorum");
            nodes.forEach(node -> lines.add("  " + node.get("id") + "  " + node.get("kafka")));
            return;
        }
        if (!nodes.isEmpty()) {
            lines.add("nodes: "
                    + nodes.stream()
                            .filter(node -> Boolean.TRUE.equals(node.get("live")))
                            .count() + " of " + nodes.size() + " live");
        }
        for (Map<?, ?> node : nodes) {
            String start = "  " + node.get("id") + "  " + node.get("kafka") + "  "
                    + (Boolean.TRUE.equals(node.get("live")) ? "live" : "OFFLINE") + "  leader of " + node.get("leads");
            lines.add(
                    node.get("duties") instanceof List<?> roles && !roles.isEmpty()
                            ? fitLine(
                                    start + "  runs ",
                                    roles.stream().map(String::valueOf).toList())
                            : start);
        }
        if (status.get("partitions") instanceof Map<?, ?> partitions && number(partitions, "all") > 0) {
            lines.add("partitions: " + partitions.get("all") + ", " + partitions.get("lacking_replicas")
                    + " under-replicated, " + partitions.get("without_leader") + " offline");
        }
    }

    private void addTieredStorage() {
        if (status.get("tiered_storage") instanceof Map<?, ?> tiers) {
            long unknown = number(tiers, "unknown_partitions");
            lines.add("tiered storage: "
                    + Stream.of("local", "remote", "pending")
                            .map(tier -> Sizes.format(number(tiers, tier + "_bytes")) + " " + tier)
                            .collect(Collectors.joining(", "))
                    + (unknown == 0 ? "" : "; " + unknown + " of " + tiers.get("partitions") + " partitions unknown"));
        }
    }

    private static long number(Map<?, ?> fields, String name) {
        return fields.get(name) instanceof Number number ? number.longValue() : 0;
    }

    private void addWorkloads() {
        lines.addAll(pipeline.table(Math.max(MIN_OBJECTS, LINES - height(lines) - RESERVED_LINES)));
        for (String kind : pipeline.isEmpty() ? List.of("connector", "job", "plugin") : List.of("plugin")) {
            List<String> names = checks.stream()
                    .filter(check -> text(check, "kind").equals(kind))
                    .map(check -> text(check, "name"))
                    .sorted()
                    .toList();
            if (!names.isEmpty()) {
                lines.add(fitLine(kind + "s (" + names.size() + "): ", names));
            }
        }
    }

    /** Adds components that are starting and notes on healthy ones, untruncated, as many as fit on the screen. */
    private void addNotes() {
        List<Map<?, ?>> notes = Stream.concat(peers.notes(), checks.stream())
                .filter(check -> !isProblem(check)
                        && (!text(check, "state").equals("OK")
                                || !text(check, "detail").isEmpty()))
                .sorted(Comparator.comparing((Map<?, ?> check) -> !isWarning(check))
                        .thenComparing(check -> text(check, "state").equals("OK")))
                .toList();
        int shown = 0;
        if (!notes.isEmpty()) {
            lines.add("notes:");
        }
        // Shown even below a screenful of problems.
        long required =
                Math.max(1, notes.stream().filter(StatusSummary::isWarning).count());
        while (shown < notes.size()
                && (shown < required || height(lines) + height(formatCheck(notes.get(shown))) < LINES)) {
            lines.addAll(formatCheck(notes.get(shown++)));
        }
        lines.add((shown < notes.size() ? "  and " + (notes.size() - shown) + " more. " : "")
                + "For details: millrace status --all");
    }

    private static boolean isWarning(Map<?, ?> check) {
        return text(check, "kind").equals("warning");
    }

    private static int height(List<String> lines) {
        return lines.stream()
                .mapToInt(line -> Math.max(1, Math.ceilDiv(line.length(), COLUMNS)))
                .sum();
    }

    /** Returns a line with as many of the names as fit. */
    private static String fitLine(String start, List<String> names) {
        for (int count = Math.min(names.size(), COLUMNS); count > 0; count--) {
            String line = start
                    + names.stream().limit(count).collect(Collectors.joining(", "))
                    + (count < names.size() ? " and " + (names.size() - count) + " more" : "");
            if (line.length() <= COLUMNS) {
                return line;
            }
        }
        return start + "see --all";
    }

    static String formatDuration(Duration time) {
        return time.toDays() > 0
                ? time.toDays() + " d " + time.toHoursPart() + " h"
                : time.toHours() > 0
                        ? time.toHours() + " h " + time.toMinutesPart() + " min"
                        : time.toMinutes() > 0 ? time.toMinutes() + " min" : time.toSeconds() + " s";
    }

    static String text(Map<?, ?> fields, String name) {
        return Objects.toString(fields.get(name), "");
    }

    static List<Map<?, ?>> objects(Object list) {
        return list instanceof List<?> items
                ? items.stream()
                        .filter(Map.class::isInstance)
                        .<Map<?, ?>>map(item -> (Map<?, ?>) item)
                        .toList()
                : List.of();
    }
}
