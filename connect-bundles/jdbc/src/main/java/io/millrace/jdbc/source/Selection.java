package io.millrace.jdbc.source;

import io.millrace.jdbc.sink.SinkConfig;
import java.util.List;
import java.util.regex.Pattern;

/** Selects tables by the include and exclude settings. */
final class Selection {

    private final List<String> named;
    private final List<String> unwanted;
    private final List<Pattern> included;
    private final List<Pattern> excluded;

    Selection(SourceConfig config) {
        named = config.getList(SourceConfig.WHITELIST);
        unwanted = config.getList(SourceConfig.BLACKLIST);
        included = config.getList(SourceConfig.INCLUDE).stream().map(Pattern::compile).toList();
        excluded = config.getList(SourceConfig.EXCLUDE).stream().map(Pattern::compile).toList();
    }

    boolean has(TableId table) {
        // The sink's offsets table is not user data.
        boolean all = named.isEmpty() && included.isEmpty() && !SinkConfig.OFFSETS.equalsIgnoreCase(table.table());
        return (all || names(table) || matches(included, table)) && unwanted.stream().noneMatch(name -> means(name, table)) && !matches(excluded, table);
    }

    /** Whether the table is listed by name, in which case it must not be skipped silently. */
    boolean names(TableId table) {
        return named.stream().anyMatch(name -> means(name, table));
    }

    /** Returns the listed names that match no table. */
    List<String> missing(List<TableId> found) {
        return named.stream().filter(name -> found.stream().noneMatch(table -> means(name, table))).toList();
    }

    private static boolean means(String name, TableId table) {
        String plain = name.replace("\"", "");
        return plain.equalsIgnoreCase(table.table()) || plain.equalsIgnoreCase(table.toString());
    }

    private static boolean matches(List<Pattern> patterns, TableId table) {
        return patterns.stream().anyMatch(pattern -> pattern.matcher(table.toString()).matches() || pattern.matcher(table.table()).matches());
    }

    /** Describes the filters as a suffix for a message; empty if all tables are selected. */
    @Override
    public String toString() {
        StringBuilder options = new StringBuilder();
        append(options, SourceConfig.WHITELIST, named);
        append(options, SourceConfig.INCLUDE, included);
        append(options, SourceConfig.BLACKLIST, unwanted);
        append(options, SourceConfig.EXCLUDE, excluded);
        return options.toString();
    }

    private static void append(StringBuilder options, String name, List<?> values) {
        if (!values.isEmpty()) {
            options.append(options.isEmpty() ? " that matches " : ", ").append(name).append('=').append(String.join(",", values.stream().map(String::valueOf).toList()));
        }
    }
}
