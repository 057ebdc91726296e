package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Formats the details of a CDC connector as labelled lines. */
final class CaptureReport {

    private static final int LABEL_WIDTH = 15;
    private static final int MAX_NOTIFICATIONS = 5;

    private final List<String> lines = new ArrayList<>();

    private CaptureReport() {}

    /** @param details parsed JSON; some fields exist for only one type of database */
    static List<String> of(String connector, Map<?, ?> details) {
        CaptureReport report = new CaptureReport();
        report.addLine(connector, details.get("database") + ", " + details.get("task"));
        report.addLine("problem", details.get("problem"));
        report.addLines("tables", list(details.get("tables")));
        report.addLines(
                "excluded",
                map(details.get("left_out")).entrySet().stream()
                        .map(table -> table.getKey() + ": " + table.getValue())
                        .toList());
        report.addLine("publication", details.get("publication"));
        Map<?, ?> slot = map(details.get("slot"));
        if (!slot.isEmpty()) {
            report.addLine("slot", slot.get("name") + ", " + slot.get("state"));
            if (slot.get("behind_bytes") instanceof Number lag && slot.get("kept_bytes") instanceof Number retained) {
                report.addLine(
                        "lag",
                        formatBytes(lag.longValue()) + " of WAL to read; the server retains "
                                + formatBytes(retained.longValue()) + " of WAL for the slot");
            }
        }
        report.addLines(
                "server",
                map(details.get("server")).entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList());
        report.addLines(
                "notifications",
                list(details.get("notifications")).stream()
                        .limit(MAX_NOTIFICATIONS)
                        .map(CaptureReport::formatNotification)
                        .toList());
        return report.lines;
    }

    private static String formatNotification(Object json) {
        Map<?, ?> notification = map(json);
        StringBuilder line = new StringBuilder()
                .append(notification.get("at"))
                .append("  ")
                .append(notification.get("about"))
                .append(' ')
                .append(String.valueOf(notification.get("type"))
                        .toLowerCase(java.util.Locale.ROOT)
                        .replace('_', ' '));
        map(notification.get("data")).forEach((name, value) -> {
            if (!name.equals("connector_name")) {
                line.append(", ")
                        .append(name.toString().replace('_', ' '))
                        .append(' ')
                        .append(value);
            }
        });
        return line.toString();
    }

    private void addLines(String label, List<?> values) {
        String name = label;
        for (Object value : values) {
            addLine(name, value);
            name = "";
        }
    }

    private void addLine(String label, Object value) {
        if (value != null) {
            lines.add(Printable.of(label + " ".repeat(Math.max(2, LABEL_WIDTH - label.length())) + value));
        }
    }

    static String formatBytes(long bytes) {
        return bytes < 1L << 10
                ? bytes + " bytes"
                : bytes < 1L << 20
                        ? (bytes >> 10) + " KiB"
                        : bytes < 1L << 30
                                ? (bytes >> 20) + " MiB"
                                : String.format("%.1f GiB", bytes / (double) (1L << 30));
    }

    private static List<?> list(Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    private static Map<?, ?> map(Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }
}
