package io.millrace.cdc;

import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.TableName;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The relations that hold a table's rows: the table itself, or its partitions. The WAL has no row events when one is
 * attached, detached or dropped, so their OIDs are stored as one line of the publication's comment.
 */
record TableParts(Set<Long> oids) {

    private static final Pattern LINE = Pattern.compile("parts of (.+): ([\\d ]*)");

    static TableParts of(PostgresTable table, PostgresTables all) {
        return new TableParts(
                all.leaves(table).stream().map(leaf -> leaf.oid()).collect(Collectors.toCollection(TreeSet::new)));
    }

    /** @return null if the line does not describe partitions */
    static Map.Entry<String, TableParts> parse(String line) {
        Matcher parts = LINE.matcher(line);
        return !parts.matches()
                ? null
                : Map.entry(
                        parts.group(1),
                        new TableParts(Arrays.stream(parts.group(2).split(" "))
                                .filter(oid -> !oid.isEmpty())
                                .map(Long::valueOf)
                                .collect(Collectors.toSet())));
    }

    String line(TableName table) {
        return "parts of " + table.quoted() + ": "
                + oids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }
}
