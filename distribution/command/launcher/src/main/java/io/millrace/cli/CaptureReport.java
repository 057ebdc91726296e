package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Formats the details of a CDC connector as labelled lines. */
final class CaptureReport {

    private static final int WIDTH = 15;
    private static final int NOTICES = 5;

    private final List<String> lines = new ArrayList<>();

    private CaptureReport() {}

    /** @param details parsed JSON; some fields exist for only one type of database */
    static List<String> of(String connector, Map<?, ?> details) {
        CaptureReport report = new CaptureReport();
        report.line(connector, details.get("database") + ", " + details.get("task"));
        report.line("problem", details.get("problem"));
        report.lines("tables", list(details.get("tables")));
        report.lines("excluded", map(details.get("left_out")).entrySet().stream().map(table -> table.getKey() + ": " + table.getValue()).toList());
        report.line("publication", details.get("publication"));
        Map<?, ?> slot = map(details.get("slot"));
        if (!slot.isEmpty()) {
            report.line("slot", slot.get("name") + ", " + slot.get("state"));
            if (slot.get("behind_bytes") instanceof Number behind && slot.get("kept_bytes") instanceof Number kept) {
                report.line("lag", size(behind.longValue()) + " of WAL to read; the server retains " + size(kept.longValue()) + " of WAL for the slot");
            }
        }
        report.lines("server", map(details.get("server")).entrySet().stream().map(variable -> variable.getKey() + "=" + variable.getValue()).toList());
        report.lines("notifications", list(details.get("notifications")).stream().limit(NOTICES).map(CaptureReport::notice).toList());
        return report.lines;
    }

    private static String notice(Object given) {
        Map<?, ?> notice = map(given);
        StringBuilder line = new StringBuilder().append(notice.get("at")).append("  ").append(notice.get("about")).append(' ')
                .append(String.valueOf(notice.get("type")).toLowerCase(java.util.Locale.ROOT).replace('_', ' '));
        map(notice.get("data")).forEach((name, value) -> {
            if (!name.equals("connector_name")) {
                line.append(", ").append(name.toString().replace('_', ' ')).append(' ').append(value);
            }
        });
        return line.toString();
    }

    private void lines(String about, List<?> values) {
        String name = about;
        for (Object value : values) {
            line(name, value);
            name = "";
        }
    }

    private void line(String about, Object value) {
        if (value != null) {
            lines.add(Printable.of(about + " ".repeat(Math.max(2, WIDTH - about.length())) + value));
        }
    }

    static String size(long bytes) {
        return bytes < 1L << 10 ? bytes + " bytes" : bytes < 1L << 20 ? (bytes >> 10) + " KiB" : bytes < 1L << 30 ? (bytes >> 20) + " MiB" : String.format("%.1f GiB", bytes / (double) (1L << 30));
    }

    private static List<?> list(Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    private static Map<?, ?> map(Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }
}
