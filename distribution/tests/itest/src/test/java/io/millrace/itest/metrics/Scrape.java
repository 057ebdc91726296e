package io.millrace.itest.metrics;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A response of {@code /metrics}, and the tables that docs/reference/metrics.md makes of it. */
record Scrape(String text) {

    /** A name, its help, its type and its samples. */
    private static final Pattern FAMILY = Pattern.compile("# HELP (\\w+) (.*)\n# TYPE \\1 (\\w+)\n((?:\\1.*\n)++)");

    private static final Pattern LABEL = Pattern.compile("[{,](?!le=|quantile=)(\\w+)=\"");

    /** A metric is in the first section whose pattern is found in its name. */
    private static final List<Map.Entry<String, String>> SECTIONS = List.of(
            Map.entry("Pipelines and SQL", "^millrace_(pipeline|sql|capture)_"),
            Map.entry("Replication", "_(replicamanager|controller|cluster)_"),
            Map.entry("Queues", "_share"),
            Map.entry("Tiered storage", "_(remote(?!time)|tiered)"),
            Map.entry("Mirrors", "_mirror_"),
            Map.entry("Connectors", "^\\w+?_connect_|^kafka_(consumer|producer|admin_client)_"),
            Map.entry("Stream jobs", "_stream_"),
            Map.entry("Groups and transactions", "group_|_transaction"),
            Map.entry("Logs", "_log_"),
            Map.entry("Traffic and requests", "^kafka_|^millrace_(request|response|connections)"),
            Map.entry("Node", "^millrace_"));

    Set<String> names() {
        return FAMILY.matcher(text).results().map(family -> family.group(1)).collect(Collectors.toSet());
    }

    /** Leaves out the metrics of the JVM, which depend on its options. */
    String tables() {
        Map<String, MatchResult> unlisted = new TreeMap<>();
        FAMILY.matcher(text).results().forEach(family -> unlisted.put(family.group(1), family));
        StringBuilder tables = new StringBuilder();
        for (Map.Entry<String, String> section : SECTIONS) {
            tables.append("\n## " + section.getKey() + "\n\n| Metric | Type | Labels | Meaning |\n|---|---|---|---|\n");
            unlisted.keySet().stream()
                    .filter(Pattern.compile("^(kafka|millrace)_").asPredicate())
                    .filter(Pattern.compile(section.getValue()).asPredicate())
                    .toList()
                    .forEach(name -> tables.append(row(unlisted.remove(name))));
        }
        return tables + "\n";
    }

    private static String row(MatchResult family) {
        Set<String> labels = LABEL.matcher(family.group(4))
                .results()
                .map(label -> label.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        return "| `%s` | %s | %s | %s |\n"
                .formatted(family.group(1), family.group(3), String.join(", ", labels), family.group(2));
    }
}
