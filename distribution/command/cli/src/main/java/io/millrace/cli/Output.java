package io.millrace.cli;

import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** Prints a command's result as text or, with {@code --json}, as JSON. */
final class Output {

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    boolean isJson() {
        return json;
    }

    /** @param fields the table's columns, which are also their headers; JSON output has all fields */
    int printTable(Collection<? extends Map<?, ?>> rows, String... fields) {
        return printTable(rows, Map.of(), fields);
    }

    /** @param headers by field, for columns whose header differs from the name of the JSON field */
    int printTable(Collection<? extends Map<?, ?>> rows, Map<String, String> headers, String... fields) {
        if (json) {
            return printJson(rows);
        }
        Table table = new Table(Arrays.stream(fields)
                .map(field ->
                        headers.getOrDefault(field, field.replace('_', ' ').toUpperCase(Locale.ROOT)))
                .toArray(String[]::new));
        rows.forEach(row -> table.row(Arrays.stream(fields).map(row::get).toArray()));
        table.print(System.out);
        return 0;
    }

    int printJson(Object value) {
        System.out.println(Json.indented(value));
        return 0;
    }

    /** @param fields printed instead of the message with {@code --json} */
    int printResult(String message, Map<?, ?> fields) {
        System.out.println(json ? Json.line(fields) : message);
        return 0;
    }
}
