package io.millrace.cdc;

import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A table's columns by {@code attnum}, which survives a rename. Stored as one line of the publication's comment.
 *
 * @param signatures a hash of each column's name and type
 * @param hasDefault whether existing rows got a value when the column was added; not stored
 */
record TableColumns(Map<Integer, String> signatures, Map<Integer, Boolean> hasDefault) {

    private static final Pattern LINE = Pattern.compile("columns of (.+): ((?:\\d+=[0-9a-f]+ ?)*)");

    /** Types that print values identically, such as all integer types, get the same hash. */
    private static final String QUERY = """
        SELECT n.nspname, c.relname, attnum, to_hex(hashtext(attname || ' ' || CASE WHEN atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) THEN 'whole'
              WHEN atttypid IN ('text'::regtype, 'varchar'::regtype) THEN 'text' ELSE format_type(atttypid, atttypmod) END) & 16777215),
            atthasdef OR atthasmissing OR coalesce(to_jsonb(a) ->> 'attidentity', '') <> ''
        FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relkind IN ('r', 'p') AND attnum > 0 AND NOT attisdropped AND n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema' ORDER BY 1, 2, 3\
        """;

    static Map<TableName, TableColumns> of(Sql sql) throws SQLException {
        Map<TableName, TableColumns> tables = new LinkedHashMap<>();
        sql.each(QUERY, row -> {
            TableColumns columns = tables.computeIfAbsent(
                    new TableName(row.getString(1), row.getString(2)),
                    _ -> new TableColumns(new LinkedHashMap<>(), new LinkedHashMap<>()));
            columns.signatures.put(row.getInt(3), row.getString(4));
            columns.hasDefault.put(row.getInt(3), row.getBoolean(5));
        });
        return tables;
    }

    /** @return null if the line does not describe columns */
    static Map.Entry<String, TableColumns> parse(String line) {
        Matcher parts = LINE.matcher(line);
        return !parts.matches()
                ? null
                : Map.entry(
                        parts.group(1),
                        new TableColumns(
                                Arrays.stream(parts.group(2).split(" "))
                                        .filter(column -> !column.isEmpty())
                                        .map(column -> column.split("="))
                                        .collect(Collectors.toMap(
                                                column -> Integer.valueOf(column[0]), column -> column[1])),
                                Map.of()));
    }

    String line(TableName table) {
        return "columns of " + table.quoted() + ": "
                + signatures.entrySet().stream()
                        .map(column -> column.getKey() + "=" + column.getValue())
                        .collect(Collectors.joining(" "));
    }

    /** Whether the column changes since {@code before} changed existing rows. Dropping a column counts only if it is added again. */
    boolean changesRows(TableColumns before) {
        return signatures.entrySet().stream()
                .anyMatch(column -> !column.getValue().equals(before.signatures.get(column.getKey()))
                        && (before.signatures.containsKey(column.getKey())
                                || before.signatures.containsValue(column.getValue())
                                || hasDefault.get(column.getKey())));
    }
}
