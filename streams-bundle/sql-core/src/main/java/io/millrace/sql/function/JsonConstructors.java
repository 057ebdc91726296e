package io.millrace.sql.function;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.DateTimeText;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds json and jsonb values from SQL values, and changed copies of jsonb values. */
final class JsonConstructors {

    private static final Object REMOVE = new Object();

    private JsonConstructors() {}

    static void declare(Routines routines) {
        constructor(routines, "to_%s(element,zone)", in -> in.get(0) == null ? null : json(in, 0));
        for (String parameters : List.of("(zone)", "(any...,zone)")) {
            constructor(
                    routines,
                    "%s_build_array" + parameters,
                    in -> IntStream.range(0, in.count())
                            .mapToObj(i -> json(in, i))
                            .collect(Collectors.joining(", ", "[", "]")));
            constructor(routines, "%s_build_object" + parameters, in -> object(in, ", ", " : "));
        }
        routines.strict("array_to_json(array,zone) json", in -> json(in, 0));
        routines.lenient("json_of_columns(any...,zone) json", in -> object(in, ",", ":"));
        routines.binary("||(jsonb,jsonb) jsonb", (Jsonb a, Jsonb b) -> checked(concat(a.root(), b.root())));
        routines.binary("-(jsonb,text) jsonb", (Jsonb a, String key) -> without(a.root(), List.of(key)));
        routines.binary("-(jsonb,text[]) jsonb", (Jsonb a, List<?> keys) -> without(a.root(), keys));
        routines.binary("-(jsonb,int4) jsonb", (Jsonb a, Long index) -> {
            if (!(a.root() instanceof List)) {
                throw SqlState.INVALID_PARAMETER_VALUE.error(
                        "cannot delete from " + a.typeName() + " using integer index");
            }
            return set(a.root(), List.of(index.toString()), REMOVE, false);
        });
        routines.binary("#-(jsonb,text[]) jsonb", (Jsonb a, List<?> path) -> set(a.root(), path, REMOVE, false));
        routines.strict("jsonb_set(jsonb,text[],jsonb) jsonb", in -> set(in.json(0), in.list(1), in.json(2), true));
        routines.strict(
                "jsonb_set(jsonb,text[],jsonb,bool) jsonb",
                in -> set(in.json(0), in.list(1), in.json(2), (Boolean) in.get(3)));
        routines.unary("jsonb_strip_nulls(jsonb) jsonb", (Jsonb a) -> new Jsonb(stripNulls(a.root())));
        routines.unary(
                "jsonb_pretty(jsonb) text",
                (Jsonb a) ->
                        checkedText(pretty(a.root(), "\n", new StringBuilder()).toString()));
    }

    private static void constructor(Routines routines, String signature, Function<Arguments, String> builder) {
        routines.lenient(signature.formatted("json") + " json", in -> checkedText(builder.apply(in)));
        routines.lenient(signature.formatted("jsonb") + " jsonb", in -> {
            String text = checkedText(builder.apply(in));
            return text == null ? null : Jsonb.parse(text);
        });
    }

    private static String checkedText(String text) {
        Values.checkLength(text == null ? 0 : text.length());
        return text;
    }

    /** Copying also enforces the limit on nesting. */
    private static Jsonb checked(Object root) {
        Values.checkLength(Values.size(root) / 4);
        return Jsonb.of(root);
    }

    private static String json(Arguments in, int index) {
        return json(in.type(index), in.get(index), in.zone());
    }

    static String json(SqlType type, Object value, ZoneId zone) {
        if (value == null) {
            return "null";
        }
        if (type.array()) {
            return ((List<?>) value)
                    .stream()
                            .map(element -> json(type.element(), element, zone))
                            .collect(Collectors.joining(",", "[", "]"));
        }
        return switch (type.kind()) {
            case BOOL, JSON, JSONB -> value.toString();
            case INT2, INT4, INT8, NUMERIC, FLOAT4, FLOAT8 -> {
                String text = TextFormat.format(type, value, zone);
                yield Character.isDigit(text.charAt(text.length() - 1)) ? text : Jsonb.quote(text);
            }
            case TIMESTAMP, TIMESTAMPTZ ->
                Jsonb.quote(DateTimeText.formatTimestamp((Long) value, type.is(Kind.TIMESTAMP) ? null : zone, true));
            default -> Jsonb.quote(TextFormat.format(type, value, zone));
        };
    }

    /** PostgreSQL reports a NULL key with one code for json and with another for jsonb. */
    static String key(SqlType type, Object value, ZoneId zone, SqlType result) {
        SqlState ifNull = result.is(Kind.JSONB) ? SqlState.INVALID_PARAMETER_VALUE : SqlState.NULL_VALUE_NOT_ALLOWED;
        if (value == null) {
            throw ifNull.error("null value not allowed for object key");
        }
        if (type.array() || type.is(Kind.JSON) || type.is(Kind.JSONB)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("key value must be scalar, not array, composite, or json");
        }
        String json = json(type, value, zone);
        return json.startsWith("\"") ? json : Jsonb.quote(json);
    }

    private static String object(Arguments in, String comma, String colon) {
        if (in.count() % 2 != 0) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("argument list must have even number of elements");
        }
        StringJoiner out = new StringJoiner(comma, "{", "}");
        for (int i = 0; i < in.count(); i += 2) {
            Values.checkLength(out.add(key(in.type(i), in.get(i), in.zone(), in.resultType()) + colon + json(in, i + 1))
                    .length());
        }
        return out.toString();
    }

    private static Map<String, Object> copy(Map<?, ?> object) {
        Map<String, Object> copy = Jsonb.newObject();
        object.forEach((key, value) -> copy.put((String) key, value));
        return copy;
    }

    private static Object concat(Object left, Object right) {
        if (left instanceof Map<?, ?> first && right instanceof Map<?, ?> second) {
            Map<String, Object> merged = copy(first);
            merged.putAll(copy(second));
            return merged;
        }
        return Exprs.<Object>concat(asArray(left), asArray(right));
    }

    private static List<?> asArray(Object node) {
        return node instanceof List<?> array ? array : Collections.singletonList(node);
    }

    private static Jsonb without(Object root, List<?> names) {
        Set<?> keys = new HashSet<>(names);
        if (root instanceof List<?> array) {
            return new Jsonb(array.stream()
                    .filter(element -> !(element instanceof String) || !keys.contains(element))
                    .toList());
        }
        if (!(root instanceof Map<?, ?> object)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("cannot delete from scalar");
        }
        Map<String, Object> rest = copy(object);
        rest.keySet().removeIf(keys::contains);
        return new Jsonb(rest);
    }

    private static Jsonb set(Object root, List<?> path, Object value, boolean create) {
        if (!(root instanceof Map) && !(root instanceof List)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("cannot change a path in a scalar");
        }
        boolean empty = root instanceof List<?> array ? array.isEmpty() : ((Map<?, ?>) root).isEmpty();
        return path.isEmpty() || (empty && !create) ? new Jsonb(root) : checked(setBelow(root, path, value, create));
    }

    private static Object setBelow(Object node, List<?> path, Object value, boolean create) {
        if (!(path.getFirst() instanceof String step)) {
            throw SqlState.NULL_VALUE_NOT_ALLOWED.error("a path element is null");
        }
        List<?> rest = path.subList(1, path.size());
        if (node instanceof Map<?, ?> object) {
            Map<String, Object> changed = copy(object);
            if (object.containsKey(step) || (create && rest.isEmpty())) {
                changed.put(step, rest.isEmpty() ? value : setBelow(object.get(step), rest, value, create));
            }
            changed.remove(step, REMOVE);
            return changed;
        }
        if (!(node instanceof List<?> array)) {
            return node;
        }
        Long position = JsonFunctions.position(step);
        if (position == null) {
            throw SqlState.INVALID_TEXT_REPRESENTATION.error("path element is not an integer: \"" + step + "\"");
        }
        List<Object> changed = new ArrayList<>(array);
        int index = JsonFunctions.index(position, array.size());
        if (index >= 0) {
            changed.set(index, rest.isEmpty() ? value : setBelow(array.get(index), rest, value, create));
        } else if (create && rest.isEmpty()) {
            changed.add(position < 0 ? 0 : array.size(), value);
        }
        changed.remove(REMOVE);
        return changed;
    }

    private static Object stripNulls(Object node) {
        if (node instanceof Map<?, ?> object) {
            Map<String, Object> stripped = copy(object);
            stripped.values().removeIf(Objects::isNull);
            stripped.replaceAll((_, value) -> stripNulls(value));
            return stripped;
        }
        return node instanceof List<?> array ? Exprs.map(array, JsonConstructors::stripNulls) : node;
    }

    private static StringBuilder pretty(Object node, String newline, StringBuilder out) {
        Values.checkLength(out.length());
        if (!(node instanceof Map) && !(node instanceof List)) {
            return out.append(new Jsonb(node));
        }
        String inner = newline + "    ";
        String separator = "";
        out.append(node instanceof Map ? '{' : '[');
        for (Object item : node instanceof Map<?, ?> object ? object.entrySet() : (List<?>) node) {
            out.append(separator).append(inner);
            if (item instanceof Map.Entry<?, ?> member) {
                pretty(
                        member.getValue(),
                        inner,
                        out.append(Jsonb.quote((String) member.getKey())).append(": "));
            } else {
                pretty(item, inner, out);
            }
            separator = ",";
        }
        return out.append(newline).append(node instanceof Map ? '}' : ']');
    }
}
