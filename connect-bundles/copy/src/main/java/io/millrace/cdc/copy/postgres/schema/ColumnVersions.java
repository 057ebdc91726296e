package io.millrace.cdc.copy.postgres.schema;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes {@code pg_attver} from pg_dump's statements. PostgreSQL 18.7 keeps this version among the options of every
 * column, pg_dump prints it like a user's option, and an older server rejects it.
 */
final class ColumnVersions {

    private static final String NAME = "(?:\"[^\"]*+\")++";
    /** Also matches strings and quoted names, so that nothing inside them counts as a statement. */
    private static final Pattern OPTIONS = Pattern.compile("(?m)'[^']*+'|\"[^\"]*+\"|^(ALTER (?:FOREIGN )?TABLE ONLY "
            + NAME + "\\." + NAME + " ALTER COLUMN " + NAME + " SET )\\(([^()]*+)\\);\n");

    private ColumnVersions() {}

    static String remove(DumpArchive.Item item) {
        if (!item.kind().matches("TABLE|FOREIGN TABLE|MATERIALIZED VIEW")) {
            return item.statements();
        }
        return OPTIONS.matcher(item.statements())
                .replaceAll(match -> Matcher.quoteReplacement(
                        match.group(1) == null ? match.group() : statement(match.group(1), match.group(2))));
    }

    private static String statement(String start, String options) {
        String others = Stream.of(options.split(", "))
                .filter(option -> !option.startsWith("pg_attver="))
                .collect(Collectors.joining(", "));
        return others.isEmpty() ? "" : start + "(" + others + ");\n";
    }
}
