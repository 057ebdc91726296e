package io.millrace.cli.status;

import static io.millrace.cli.status.StatusSummary.objects;
import static io.millrace.cli.status.StatusSummary.text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The response of {@code GET /pipeline} as text: what users created, under their own names. */
public final class PipelineSummary {

    /** The kind of object that a finding of another kind is about. */
    private static final Map<String, String> KINDS =
            Map.of("task", "connector", "materialized view", "view", "share group", "queue");

    /** By kind and name, inputs first. */
    private final Map<String, Map<?, ?>> objects = new LinkedHashMap<>();

    private final Map<String, Map<?, ?>> ownerOfPart = new HashMap<>();
    private final List<?> incomplete;

    /** @param response null if the node has no such route */
    public PipelineSummary(Object response) {
        Map<?, ?> fields = response instanceof Map<?, ?> map ? map : Map.of();
        objects(fields.get("objects")).forEach(object -> objects.put(label(object), object));
        owners().forEach(owner -> objects(owner.get("parts")).forEach(part -> ownerOfPart.put(label(part), owner)));
        incomplete = fields.get("incomplete") instanceof List<?> reasons ? reasons : List.of();
    }

    boolean isEmpty() {
        return objects.isEmpty();
    }

    /** Returns each object's own problem with its fix, the first stuck steps on top. */
    List<String> problems() {
        List<String> lines = new ArrayList<>();
        owners().filter(object -> object.get("problem") != null)
                .sorted(Comparator.comparing(object -> !isSet(object, "first_stuck")))
                .forEach(object -> {
                    Map<?, ?> problem = (Map<?, ?>) object.get("problem");
                    lines.add("  " + severity(problem) + " " + label(object) + ": " + text(problem, "cause"));
                    lines.add("    fix: " + text(problem, "fix"));
                });
        incomplete.forEach(reason -> lines.add("  the list of objects may be incomplete: " + reason));
        return lines;
    }

    /** Returns a finding under its owner's name, or nothing if {@link #problems} or the table already says it. */
    Optional<Map<?, ?>> restate(Map<?, ?> finding) {
        String kind = text(finding, "kind");
        String name = kind.equals("task") ? text(finding, "name").replaceFirst("-\\d+$", "") : text(finding, "name");
        String subject = KINDS.getOrDefault(kind, kind) + " " + name;
        Map<?, ?> owner = ownerOfPart.get(subject);
        if (owner != null) {
            return owner.get("problem") != null || owner.get("waiting_for") != null
                    ? Optional.empty()
                    : Optional.of(Map.of(
                            "kind", text(owner, "kind"),
                            "name", text(owner, "name"),
                            "state", text(finding, "state"),
                            "detail", text(finding, "detail")));
        }
        Map<?, ?> object = objects.getOrDefault(subject, Map.of());
        boolean isRepeated = Set.of("source", "view", "sink").contains(text(object, "kind"))
                && (object.get("problem") instanceof Map<?, ?> problem
                        ? text(finding, "detail").contains(text(problem, "cause"))
                        : object.get("waiting_for") != null);
        return isRepeated ? Optional.empty() : Optional.of(finding);
    }

    /** Returns a table of up to so many objects in flow order. Those with a problem are left out last. */
    List<String> table(int maxRows) {
        Set<String> shown = owners().sorted(Comparator.comparing((Map<?, ?> object) -> object.get("problem") == null)
                        .thenComparing(object -> object.get("waiting_for") == null))
                .limit(maxRows)
                .map(PipelineSummary::label)
                .collect(Collectors.toSet());
        List<String> lines = align(owners().filter(object -> shown.contains(label(object))));
        long hidden = owners().count() - shown.size();
        if (hidden > 0) {
            lines.add("and " + hidden + " more");
        }
        return lines;
    }

    /** Returns a table of all objects, and what each consists of. */
    public List<String> tableWithParts() {
        List<String> lines = align(objects.values().stream());
        owners().filter(object -> !objects(object.get("parts")).isEmpty())
                .forEach(object -> lines.add(objects(object.get("parts")).stream()
                        .map(PipelineSummary::label)
                        .collect(Collectors.joining(", ", "parts of " + label(object) + ": ", ""))));
        lines.addAll(problems());
        return lines;
    }

    private Stream<Map<?, ?>> owners() {
        return objects.values().stream().filter(object -> object.get("part_of") == null);
    }

    private static List<String> align(Stream<Map<?, ?>> objects) {
        List<String[]> rows = new ArrayList<>();
        objects.forEach(object -> rows.add(cells(object)));
        if (rows.isEmpty()) {
            return new ArrayList<>();
        }
        rows.addFirst(new String[] {"KIND", "NAME", "STATE", "BEHIND", "LAG", "RECORDS/S", ""});
        int[] widths = new int[rows.getFirst().length];
        rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row[i].length())));
        List<String> lines = new ArrayList<>();
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                line.append(row[i]).repeat(' ', widths[i] - row[i].length() + 2);
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    private static String[] cells(Map<?, ?> object) {
        return new String[] {
            text(object, "kind"),
            text(object, "name"),
            state(object),
            object.get("freshness_seconds") instanceof Number seconds
                    ? (isSet(object, "freshness_at_least") ? ">=" : "")
                            + StatusSummary.formatDuration(Duration.ofSeconds(Math.round(seconds.doubleValue())))
                    : "-",
            figure(object.get("lag")),
            figure(object.get("rate")),
            remark(object)
        };
    }

    /** Uses the word of the problem above the table, whatever the state of the object's parts is. */
    private static String state(Map<?, ?> object) {
        // An empty group is one without members, which says nothing about a queue's records.
        String state = text(object, "state").replace("EMPTY", "IDLE");
        if (state.equals("PAUSED") || state.equals("STOPPED") || object.get("part_of") != null) {
            return state;
        }
        return object.get("problem") instanceof Map<?, ?> problem
                ? severity(problem)
                : object.get("waiting_for") == null ? state : "WAITING";
    }

    private static String severity(Map<?, ?> problem) {
        return isSet(problem, "stuck") ? "STUCK" : "DEGRADED";
    }

    private static String remark(Map<?, ?> object) {
        if (object.get("part_of") instanceof Map<?, ?> owner) {
            return "part of " + label(owner);
        }
        if (object.get("waiting_for") instanceof Map<?, ?> input) {
            return "waits for " + label(input);
        }
        return isSet(object, "first_stuck") ? "<- first stuck step" : "";
    }

    private static String figure(Object value) {
        return value instanceof Number number
                ? String.format(Locale.ROOT, number.doubleValue() < 10 ? "%.1f" : "%,.0f", number.doubleValue())
                        .replaceFirst("\\.0$", "")
                : "-";
    }

    private static String label(Map<?, ?> object) {
        return text(object, "kind") + " " + text(object, "name");
    }

    private static boolean isSet(Map<?, ?> fields, String name) {
        return Boolean.TRUE.equals(fields.get(name));
    }
}
