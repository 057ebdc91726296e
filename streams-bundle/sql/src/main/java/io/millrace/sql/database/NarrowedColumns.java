package io.millrace.sql.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The columns of a sink's table in which PostgreSQL drops a part of a value without an error: the fraction in an integer
 * column, and the time in a date column. Such a column is right as long as no value has that part, so the values decide.
 */
final class NarrowedColumns {

    static final Set<String> INTEGERS = Set.of("smallint", "integer", "bigint");

    private static final Pattern DECIMAL = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");
    private static final Pattern AFTER_MIDNIGHT = Pattern.compile("[ T](?!00:00:00(?!\\.\\d*[1-9]))\\d\\d:");

    /** The view's columns, with their types in the table. */
    private final Map<Column, String> narrowed = new LinkedHashMap<>();

    private String problem;

    /** @param declared the table's types by column name */
    NarrowedColumns(List<Column> columns, Map<String, String> declared) {
        for (Column column : columns) {
            String type = declared.getOrDefault(column.name(), "");
            SqlType wanted = column.type();
            if (INTEGERS.contains(type)
                    ? wanted.isNumber() && !wanted.isInteger()
                    : type.equals("date")
                            && (wanted.is(SqlType.Kind.TIMESTAMP) || wanted.is(SqlType.Kind.TIMESTAMPTZ))) {
                narrowed.put(column, type);
            }
        }
    }

    boolean isEmpty() {
        return narrowed.isEmpty();
    }

    /** Takes a row of the sink's topic, whose values are text. */
    void check(JsonNode row) {
        narrowed.forEach((column, type) -> {
            String text = row.path(column.name()).textValue();
            if (problem == null && text != null && (type.equals("date") ? hasTime(text) : hasFraction(text))) {
                problem = "column %s of its table is %s, which has dropped a part of a value; change its type to %s"
                        .formatted(
                                Identifiers.printable(Identifiers.quote(column.name())),
                                type,
                                column.type().sqlName());
            }
        });
    }

    private static boolean hasFraction(String number) {
        return DECIMAL.matcher(number).matches()
                && new BigDecimal(number).stripTrailingZeros().scale() > 0;
    }

    private static boolean hasTime(String timestamp) {
        return AFTER_MIDNIGHT.matcher(timestamp).find();
    }

    /** Returns a cause and its fix, which quote no value. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }
}
