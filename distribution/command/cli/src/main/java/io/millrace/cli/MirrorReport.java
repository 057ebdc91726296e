package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Prints the status of a mirror and the results of its operations. */
final class MirrorReport {

    private MirrorReport() {}

    static void printStatus(Map<?, ?> status) {
        System.out.println(Printable.of(status.get("name") + ": mirror of " + status.get("source") + ", "
                + status.get("state") + ", offsets of " + status.get("groups") + " group(s)"));
        printTable(CopyReport.maps(status.get("topics")), "topic", "state", "partitions", "lag_records", "lag_seconds");
        if (status.get("operation") instanceof Map<?, ?> operation && "running".equals(operation.get("state"))) {
            CopyReport.print("running: ", List.of(operation.get("type")));
        }
        printFindings(status);
    }

    /** @param columns the fields of the result's {@code topics}; none to print no table */
    static void printResult(Map<?, ?> result, Output output, String conclusion, String... columns) {
        if (output.isJson()) {
            output.printJson(result);
            return;
        }
        if (columns.length > 0) {
            printTable(CopyReport.maps(result.get("topics")), columns);
        }
        printFindings(result);
        System.out.println(conclusion);
    }

    /** Prints null as unknown, and leaves a missing field empty. */
    static void printTable(List<Map<?, ?>> rows, String... fields) {
        Table table = new Table(Arrays.stream(fields)
                .map(field -> field.replace('_', ' ').toUpperCase(Locale.ROOT))
                .toArray(String[]::new));
        for (Map<?, ?> row : rows) {
            table.row(Arrays.stream(fields)
                    .map(field -> row.containsKey(field) ? Objects.toString(row.get(field), "unknown") : "")
                    .toArray());
        }
        table.print(System.out);
    }

    private static void printFindings(Map<?, ?> result) {
        CopyReport.print("note: ", result.get("notes"));
        CopyReport.print("not compared: ", result.get("not_compared"));
        CopyReport.print("warning: ", result.get("warnings"));
        CopyReport.print("problem: ", result.get("problems"));
    }
}
