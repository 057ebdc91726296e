package io.millrace.cli;

import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** How a command tells what it found or did: to people, or to programs as JSON. */
final class Output {

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    boolean isJson() {
        return json;
    }

    /** @param fields the ones that people are shown, under the same names; programs are given all */
    int rows(Collection<? extends Map<?, ?>> rows, String... fields) {
        if (json) {
            return whole(rows);
        }
        Table table = new Table(Arrays.stream(fields).map(field -> field.replace('_', ' ').toUpperCase(Locale.ROOT)).toArray(String[]::new));
        rows.forEach(row -> table.row(Arrays.stream(fields).map(row::get).toArray()));
        table.print(System.out);
        return 0;
    }

    int whole(Object found) {
        System.out.println(Json.indented(found));
        return 0;
    }

    /** @param fields what programs are told instead of the sentence */
    int done(String sentence, Map<?, ?> fields) {
        System.out.println(json ? Json.line(fields) : sentence);
        return 0;
    }
}
