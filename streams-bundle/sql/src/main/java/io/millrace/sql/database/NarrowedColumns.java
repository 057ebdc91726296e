package io.millrace.sql.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The columns of a sink's table in which PostgreSQL drops a part of a value without an error: the fraction in an integer
 * column, the time in a date column, and any digit of a key, which then merges rows. Other columns may round. Such a
 * column is right as long as no value has that part, so the values decide.
 */
final class NarrowedColumns {

    static final Set<String> INTEGERS = Set.of("smallint", "integer", "bigint");

    private static final Pattern DECIMAL = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");
    private static final Pattern AFTER_MIDNIGHT = Pattern.compile("[ T](?!00:00:00(?!\\.\\d*[1-9]))\\d\\d:");
    private static final Pattern LIMITED = Pattern.compile("(numeric|time|timestamp)\\((?:\\d+,)?(\\d+)\\)[ a-z]*");

    /** @param loses whether the table's type drops a part of the value that has this text */
    private record Narrowed(Column column, String type, boolean isKey, Predicate<String> loses) {}

    private final List<Narrowed> narrowed = new ArrayList<>();
    private Narrowed lossy;

    /** @param declared the table's types by column name */
    NarrowedColumns(List<Column> columns, List<Column> key, Map<String, String> declared) {
        for (Column column : columns) {
            String type = declared.getOrDefault(column.name(), "");
            boolean isKey = key.contains(column);
            if (!type.equals(column.type().sqlName())) {
                truncation(column.type(), type)
                        .or(() -> isKey ? rounding(type) : Optional.empty())
                        .ifPresent(loses -> narrowed.add(new Narrowed(column, type, isKey, loses)));
            }
        }
    }

    private static Optional<Predicate<String>> truncation(SqlType wanted, String type) {
        if (INTEGERS.contains(type) && wanted.isNumber() && !wanted.isInteger()) {
            return Optional.of(text -> exceedsScale(text, 0));
        }
        return type.equals("date") && (wanted.is(SqlType.Kind.TIMESTAMP) || wanted.is(SqlType.Kind.TIMESTAMPTZ))
                ? Optional.of(AFTER_MIDNIGHT.asPredicate())
                : Optional.empty();
    }

    private static Optional<Predicate<String>> rounding(String type) {
        Matcher limited = LIMITED.matcher(type);
        if (limited.matches()) {
            int digits = Integer.parseInt(limited.group(2));
            return Optional.of(
                    limited.group(1).equals("numeric")
                            ? text -> exceedsScale(text, digits)
                            : Pattern.compile(":\\d\\d\\.\\d{" + digits + ",}[1-9]")
                                    .asPredicate());
        }
        return switch (type) {
            case "real" -> Optional.of(text -> changes(text, number -> Float.toString(number.floatValue())));
            case "double precision" ->
                Optional.of(text -> changes(text, number -> Double.toString(number.doubleValue())));
            default -> Optional.empty();
        };
    }

    private static boolean exceedsScale(String text, int scale) {
        return DECIMAL.matcher(text).matches()
                && new BigDecimal(text).stripTrailingZeros().scale() > scale;
    }

    private static boolean changes(String text, Function<BigDecimal, String> store) {
        if (!DECIMAL.matcher(text).matches()) {
            return false;
        }
        BigDecimal number = new BigDecimal(text);
        String stored = store.apply(number);
        return !DECIMAL.matcher(stored).matches() || new BigDecimal(stored).compareTo(number) != 0;
    }

    boolean isEmpty() {
        return narrowed.isEmpty();
    }

    /** Takes a row of the sink's topic, whose values are text. A key column is reported before the others. */
    void check(JsonNode row) {
        for (Narrowed each : narrowed) {
            String text = row.path(each.column.name()).textValue();
            if ((lossy == null || (each.isKey && !lossy.isKey)) && text != null && each.loses.test(text)) {
                lossy = each;
            }
        }
    }

    boolean hasChangedKey() {
        return lossy != null && lossy.isKey;
    }

    /** Returns a cause and its fix, which quote no value. */
    Optional<String> problem() {
        return Optional.ofNullable(lossy)
                .map(found -> "column %s of its table is %s, which has dropped a part of a value; change its type to %s"
                        .formatted(
                                Identifiers.printable(Identifiers.quote(found.column.name())),
                                found.type,
                                found.column.type().sqlName()));
    }
}
