package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Prints the status of a copy and the results of its operations. */
final class CopyReport {

    private CopyReport() {}

    static void printStatus(Map<?, ?> status) {
        Object lag = status.get("lag_seconds");
        System.out.println(Printable.of(status.get("name") + ": " + status.get("source") + " -> " + status.get("target")
                + ", " + status.get("state") + (lag == null ? "" : ", lag " + lag + " s")));
        Table table = new Table("TABLE", "TARGET", "STATE", "ROWS", "CHANGES", "REJECTED", "SNAPSHOTS");
        List<Map<?, ?>> tables = maps(status.get("tables"));
        for (Map<?, ?> row : tables) {
            long estimate = ((Number) row.get("estimated_rows")).longValue();
            String progress = row.get("state").equals("snapshot") && estimate > 0
                    ? " " + Math.min(99, 100 * ((Number) row.get("rows")).longValue() / estimate) + "%"
                    : "";
            table.row(
                    row.get("table"),
                    row.get("target"),
                    row.get("state") + progress,
                    row.get("rows"),
                    row.get("changes"),
                    row.get("rejected_rows"),
                    row.get("snapshots"));
        }
        table.print(System.out);
        for (Map<?, ?> row : tables) {
            if (row.get("snapshot_reasons") instanceof Map<?, ?> reasons) {
                reasons.forEach((reason, count) ->
                        print("table " + row.get("table") + ": ", List.of(count + " new snapshot(s): " + reason)));
            }
        }
        if (status.get("operation") instanceof Map<?, ?> operation && "running".equals(operation.get("state"))) {
            print("running: ", List.of(operation.get("type")));
        }
        print("warning: ", status.get("warnings"));
        tables.forEach(row -> print("warning: table " + row.get("table") + ": ", row.get("warnings")));
        tables.forEach(row -> print(
                "problem: table " + row.get("table") + ": ",
                Stream.ofNullable(row.get("error")).toList()));
        print("problem: ", status.get("problems"));
    }

    static void printResult(Map<?, ?> result, Output output, String conclusion) {
        if (output.isJson()) {
            output.printJson(result);
            return;
        }
        Table table = new Table("TABLE", "RESULT", "SOURCE ROWS", "TARGET ROWS", "MISSING", "EXTRA", "DIFFERENT");
        List<Map<?, ?>> tables = maps(result.get("tables"));
        for (Map<?, ?> row : tables) {
            String verdict = Boolean.TRUE.equals(row.get("repaired"))
                    ? "repaired"
                    : Boolean.TRUE.equals(row.get("equal")) ? "equal" : "differs";
            table.row(
                    Boolean.FALSE.equals(row.get("all_counted"))
                            ? new Object[] {
                                row.get("table"),
                                verdict,
                                row.get("source_rows"),
                                row.get("target_rows"),
                                "?",
                                "?",
                                "many"
                            }
                            : new Object[] {
                                row.get("table"),
                                verdict,
                                row.get("source_rows"),
                                row.get("target_rows"),
                                row.get("missing"),
                                row.get("extra"),
                                row.get("different")
                            });
        }
        table.print(System.out);
        tables.forEach(row -> print(
                "table " + row.get("table") + ": ",
                row.get("error") == null ? row.get("examples") : List.of(row.get("error"))));
        Map<Object, StringJoiner> readInFull = new LinkedHashMap<>();
        tables.forEach(row -> readInFull
                .computeIfAbsent(row.get("full_comparison_reason"), _ -> new StringJoiner(", "))
                .add(row.get("table").toString()));
        readInFull.remove(null);
        readInFull.forEach((reason, names) -> print("compared in full, because " + reason + ": ", List.of(names)));
        print("not compared: ", result.get("not_compared"));
        print("added at the cutover: ", result.get("at_cutover"));
        print("schema: ", result.get("schema_differences"));
        print("problem for the cutover: ", result.get("problems"));
        print("warning: ", result.get("warnings"));
        System.out.println(conclusion);
    }

    static void print(String prefix, Object lines) {
        if (lines instanceof List<?> list) {
            list.forEach(line -> System.out.println(Printable.of(prefix + line)));
        }
    }

    static List<Map<?, ?>> maps(Object list) {
        return ((List<?>) list).stream().<Map<?, ?>>map(Map.class::cast).toList();
    }
}
