package io.millrace.sql.type;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A jsonb value.
 *
 * @param root a map from {@link #newObject}, a list, a {@code String}, a {@code BigDecimal}, a {@code Boolean}, or null
 *             for JSON's null; maps and lists hold the same
 */
public record Jsonb(Object root) implements Comparable<Jsonb> {

    /** PostgreSQL keeps keys in order of their length in bytes. */
    private static final Comparator<String> KEY_ORDER =
            Comparator.comparingInt(Jsonb::utf8Length).thenComparing(Values::compareText);

    public static Jsonb parse(String text) {
        return new Jsonb(JsonReader.tree(text));
    }

    /** Copies a tree that may hold any kind of map and of finite number. */
    public static Jsonb of(Object tree) {
        return new Jsonb(copy(tree, UnaryOperator.identity(), 0));
    }

    public static Map<String, Object> newObject() {
        return new TreeMap<>(KEY_ORDER);
    }

    static SqlException tooDeep() {
        return SqlState.STATEMENT_TOO_COMPLEX.error(
                "JSON is nested more than " + JsonReader.MAX_DEPTH + " levels deep");
    }

    Jsonb normalize() {
        return new Jsonb(copy(root, Numbers::trimScale, 0));
    }

    private static Object copy(Object node, UnaryOperator<BigDecimal> numbers, int depth) {
        if (depth > JsonReader.MAX_DEPTH) {
            throw tooDeep();
        }
        return switch (node) {
            case Map<?, ?> map -> {
                Map<String, Object> object = newObject();
                map.forEach((key, value) -> object.put(key.toString(), copy(value, numbers, depth + 1)));
                yield object;
            }
            case List<?> list -> {
                List<Object> array = new ArrayList<>(list.size());
                list.forEach(element -> array.add(copy(element, numbers, depth + 1)));
                yield array;
            }
            case BigDecimal number -> numbers.apply(Numbers.numeric(number));
            case Number number -> Numbers.parseNumeric(number.toString());
            case null, default -> node;
        };
    }

    private static int utf8Length(String key) {
        int length = key.length();
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (c >= 0x80) {
                length += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return length;
    }

    /** The result of {@code jsonb_typeof}. */
    public String typeName() {
        return List.of("null", "string", "number", "boolean", "array", "object").get(rank(root));
    }

    private static int rank(Object node) {
        return switch (node) {
            case null -> 0;
            case String _ -> 1;
            case BigDecimal _ -> 2;
            case Boolean _ -> 3;
            case List<?> _ -> 4;
            default -> 5;
        };
    }

    @Override
    public int compareTo(Jsonb other) {
        // At the top level only, PostgreSQL sorts the empty array before the scalars.
        boolean empty = root instanceof List<?> list && list.isEmpty();
        boolean otherEmpty = other.root instanceof List<?> list && list.isEmpty();
        return empty || otherEmpty ? Boolean.compare(otherEmpty, empty) : compare(root, other.root);
    }

    private static int compare(Object left, Object right) {
        if (rank(left) != rank(right)) {
            return Integer.compare(rank(left), rank(right));
        }
        return switch (left) {
            case null -> 0;
            case List<?> list -> compareAll(list, (List<?>) right);
            case Map<?, ?> map -> compareAll(flatten(map), flatten((Map<?, ?>) right));
            default -> Values.compare(left, right);
        };
    }

    private static List<Object> flatten(Map<?, ?> object) {
        List<Object> items = new ArrayList<>();
        object.forEach((key, value) -> Collections.addAll(items, key, value));
        return items;
    }

    private static int compareAll(List<?> left, List<?> right) {
        int order = Integer.compare(left.size(), right.size());
        for (int i = 0; order == 0 && i < left.size(); i++) {
            order = compare(left.get(i), right.get(i));
        }
        return order;
    }

    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        write(root, out);
        return out.toString();
    }

    private static void write(Object node, StringBuilder out) {
        Values.checkLength(out.length());
        String separator = "";
        switch (node) {
            case Map<?, ?> map -> {
                out.append('{');
                for (Map.Entry<?, ?> member : map.entrySet()) {
                    write(
                            member.getValue(),
                            out.append(separator)
                                    .append(quote((String) member.getKey()))
                                    .append(": "));
                    separator = ", ";
                }
                out.append('}');
            }
            case List<?> list -> {
                out.append('[');
                for (Object element : list) {
                    write(element, out.append(separator));
                    separator = ", ";
                }
                out.append(']');
            }
            case String string -> out.append(quote(string));
            case BigDecimal number -> out.append(number.toPlainString());
            case null, default -> out.append(node);
        }
    }

    /** Returns the text as a JSON string. */
    public static String quote(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int escape = c >= ' ' && c != '"' && c != '\\' ? -1 : "\"\\\b\f\n\r\t".indexOf(c);
            if (escape >= 0) {
                out.append('\\').append("\"\\bfnrt".charAt(escape));
            } else if (c < ' ') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
