package io.millrace.sql.format;

import io.millrace.sql.type.Column;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Matches declared columns, whose names SQL folds to lower case, with fields such as {@code userId}. */
public final class FieldNames {
    /** The encoding of a column that also reads a field in another case. That field has its own encoding. */
    private static final String ANY_CASE = "AnyCase";

    private FieldNames() {}

    /** Returns the encodings of a source with these declared columns and sampled fields. */
    public static Map<String, String> encodings(
            Map<String, String> detected, List<Column> declared, List<Column> sampled) {
        Map<String, String> encodings = new TreeMap<>(detected);
        for (Column column : declared) {
            List<String> fields = spellings(column.name(), sampled);
            if (spellings(column.name(), declared).size() == 1
                    && fields.size() < 2
                    && !fields.contains(column.name())) {
                encodings.put(column.name(), ANY_CASE);
            }
        }
        return encodings;
    }

    public static List<String> spellings(String name, List<Column> columns) {
        return columns.stream().map(Column::name).filter(name::equalsIgnoreCase).toList();
    }

    public static boolean ignoresCase(Map<String, String> encodings, String column) {
        return ANY_CASE.equals(encodings.get(column));
    }

    /** @return null for plain JSON */
    static String encoding(Map<String, String> encodings, String column) {
        return !ignoresCase(encodings, column)
                ? encodings.get(column)
                : encodings.keySet().stream()
                        .filter(field -> field.equalsIgnoreCase(column) && !field.equals(column))
                        .findFirst()
                        .map(encodings::get)
                        .orElse(null);
    }
}
