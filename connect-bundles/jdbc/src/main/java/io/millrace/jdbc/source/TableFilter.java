package io.millrace.jdbc.source;

import io.millrace.jdbc.sink.SinkConfig;
import java.util.List;
import java.util.regex.Pattern;

/** Selects tables by the include and exclude settings. */
final class TableFilter {

    private final List<String> whitelist;
    private final List<String> blacklist;
    private final List<Pattern> included;
    private final List<Pattern> excluded;

    TableFilter(SourceConfig config) {
        whitelist = config.getList(SourceConfig.WHITELIST);
        blacklist = config.getList(SourceConfig.BLACKLIST);
        included = config.getList(SourceConfig.INCLUDE).stream()
                .map(Pattern::compile)
                .toList();
        excluded = config.getList(SourceConfig.EXCLUDE).stream()
                .map(Pattern::compile)
                .toList();
    }

    boolean includes(TableId table) {
        // The sink's offsets table is not user data.
        boolean all = whitelist.isEmpty() && included.isEmpty() && !SinkConfig.OFFSETS.equalsIgnoreCase(table.table());
        return (all || isListed(table) || matches(included, table))
                && blacklist.stream().noneMatch(name -> matchesName(name, table))
                && !matches(excluded, table);
    }

    /** Whether the table is listed by name, in which case it must not be skipped silently. */
    boolean isListed(TableId table) {
        return whitelist.stream().anyMatch(name -> matchesName(name, table));
    }

    /** Returns the listed names that match no table. */
    List<String> missing(List<TableId> found) {
        return whitelist.stream()
                .filter(name -> found.stream().noneMatch(table -> matchesName(name, table)))
                .toList();
    }

    private static boolean matchesName(String name, TableId table) {
        String plain = name.replace("\"", "");
        return plain.equalsIgnoreCase(table.table()) || plain.equalsIgnoreCase(table.toString());
    }

    private static boolean matches(List<Pattern> patterns, TableId table) {
        return patterns.stream()
                .anyMatch(pattern -> pattern.matcher(table.toString()).matches()
                        || pattern.matcher(table.table()).matches());
    }

    /** Describes the filters as a suffix for a message; empty if all tables are selected. */
    @Override
    public String toString() {
        StringBuilder description = new StringBuilder();
        append(description, SourceConfig.WHITELIST, whitelist);
        append(description, SourceConfig.INCLUDE, included);
        append(description, SourceConfig.BLACKLIST, blacklist);
        append(description, SourceConfig.EXCLUDE, excluded);
        return description.toString();
    }

    private static void append(StringBuilder description, String name, List<?> values) {
        if (!values.isEmpty()) {
            description
                    .append(description.isEmpty() ? " that matches " : ", ")
                    .append(name)
                    .append('=')
                    .append(String.join(
                            ",", values.stream().map(String::valueOf).toList()));
        }
    }
}
