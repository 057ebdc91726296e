package io.millrace.sql.function;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.JsonReader;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads parts of json and jsonb values. Parts of a json value keep their original text. */
final class JsonFunctions {

    private JsonFunctions() {}

    static void declare(Routines routines) {
        for (String type : List.of("json", "jsonb")) {
            for (String step : List.of(",text) ", ",int4) ")) {
                routines.binary("->(" + type + step + type, JsonFunctions::child);
                routines.binary("->>(" + type + step + "text", (a, key) -> text(child(a, key)));
            }
            routines.binary("#>(" + type + ",text[]) " + type, JsonFunctions::path);
            routines.binary("#>>(" + type + ",text[]) text", (Object a, List<?> path) -> text(path(a, path)));
            routines.strict(type + "_extract_path(" + type + ",text...) " + type, in -> path(in.get(0), in.from(1)));
            routines.strict(
                    type + "_extract_path_text(" + type + ",text...) text", in -> text(path(in.get(0), in.from(1))));
            routines.unary(type + "_typeof(" + type + ") text", a -> parsed(a).typeName());
            routines.unary(type + "_array_length(" + type + ") int4", a ->
                    (long) elements(a).size());
            routines.unary(type + "_array_elements(" + type + ") setof " + type, JsonFunctions::elements);
            routines.unary(
                    type + "_array_elements_text(" + type + ") setof text",
                    a -> Exprs.map(elements(a), JsonFunctions::text));
            routines.unary(
                    type + "_object_keys(" + type + ") setof text", a -> Exprs.map(members(a), Map.Entry::getKey));
            routines.unary(
                    type + "_each_value(" + type + ") setof " + type, a -> Exprs.map(members(a), Map.Entry::getValue));
            routines.unary(
                    type + "_each_text_value(" + type + ") setof text",
                    a -> Exprs.map(members(a), member -> text(member.getValue())));
        }
        routines.lenient("json_record_field(element,any,text,zone) element", JsonFunctions::recordField);
        routines.binary("@>(jsonb,jsonb) bool", JsonFunctions::contains);
        routines.binary("<@(jsonb,jsonb) bool", (Jsonb a, Jsonb b) -> contains(b, a));
        routines.binary("?,jsonb_exists(jsonb,text) bool", JsonFunctions::hasKey);
        routines.binary(
                "?|(jsonb,text[]) bool",
                (Jsonb a, List<String> keys) -> keys.stream().anyMatch(key -> key != null && hasKey(a, key)));
        routines.binary(
                "?&(jsonb,text[]) bool",
                (Jsonb a, List<String> keys) -> keys.stream().allMatch(key -> key == null || hasKey(a, key)));
    }

    private static Jsonb parsed(Object json) {
        return json instanceof Jsonb value ? value : Jsonb.parse((String) json);
    }

    /** Returns the member with a key or the element at an index; null if there is none. */
    private static Object child(Object json, Object step) {
        if (json instanceof Jsonb(Object root)) {
            if (root instanceof Map<?, ?> object) {
                return step instanceof String && object.containsKey(step) ? new Jsonb(object.get(step)) : null;
            }
            // PostgreSQL stores a scalar as an array of one element, and an index shows that.
            List<?> array = root instanceof List<?> list ? list : Collections.singletonList(root);
            int index = step instanceof Long position ? index(position, array.size()) : -1;
            return index < 0 ? null : new Jsonb(array.get(index));
        }
        if (step instanceof Long position) {
            List<String> elements = JsonReader.elements((String) json);
            int index = elements == null ? -1 : index(position, elements.size());
            return index < 0 ? null : elements.get(index);
        }
        List<Map.Entry<String, String>> members = JsonReader.members((String) json);
        return members == null
                ? null
                : members.reversed().stream()
                        .filter(member -> member.getKey().equals(step))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(null);
    }

    /** Resolves a position that may count from the end; -1 if it is outside. */
    static int index(long position, int size) {
        return position >= size || position < -size ? -1 : Math.floorMod(position, size);
    }

    /** Returns the array position that a path element names; null if it is no integer. */
    static Long position(String step) {
        return step.matches("\\s*[+-]?\\d{1,9}") ? Long.valueOf(step.trim()) : null;
    }

    private static Object path(Object json, List<?> path) {
        if (json == null || (!path.isEmpty() && path.getFirst() == null)) {
            return null;
        }
        if (path.isEmpty()) {
            // PostgreSQL keeps the white space before a scalar.
            return json instanceof String text
                    ? ("[{".indexOf(text.strip().charAt(0)) < 0 ? text.stripTrailing() : text.strip())
                    : json;
        }
        Checkpoint.pass();
        List<?> rest = path.subList(1, path.size());
        List<Map.Entry<String, String>> members = json instanceof String text ? JsonReader.members(text) : null;
        if (members != null) {
            // Of duplicate keys, the last one that has the rest of the path counts.
            return members.reversed().stream()
                    .filter(member -> member.getKey().equals(path.getFirst()))
                    .map(member -> path(member.getValue(), rest))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        boolean array = json instanceof Jsonb(Object root)
                ? root instanceof List
                : ((String) json).stripLeading().startsWith("[");
        return path(child(json, array ? position((String) path.getFirst()) : path.getFirst()), rest);
    }

    private static String text(Object json) {
        if (json instanceof String verbatim
                && !verbatim.stripLeading().startsWith("\"")
                && !verbatim.strip().equals("null")) {
            return verbatim;
        }
        return switch (json == null ? null : parsed(json).root()) {
            case null -> null;
            case String string -> string;
            default -> json.toString();
        };
    }

    private static List<?> elements(Object json) {
        if (json instanceof Jsonb(List<?> array)) {
            return Exprs.map(array, Jsonb::new);
        }
        List<String> elements = json instanceof String text ? JsonReader.elements(text) : null;
        if (elements == null) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("expected a JSON array, but the value is of type "
                    + parsed(json).typeName());
        }
        return elements;
    }

    private static List<? extends Map.Entry<?, ?>> members(Object json) {
        if (json instanceof Jsonb(Map<?, ?> object)) {
            return object.entrySet().stream()
                    .map(member -> Map.entry(member.getKey(), new Jsonb(member.getValue())))
                    .toList();
        }
        List<Map.Entry<String, String>> members = json instanceof String text ? JsonReader.members(text) : null;
        if (members == null) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("expected a JSON object, but the value is of type "
                    + parsed(json).typeName());
        }
        return members;
    }

    /** Returns a member of an object as a value of the first argument's type. */
    private static Object recordField(Arguments in) {
        if (in.get(1) == null) {
            return null;
        }
        if (!(parsed(in.get(1)).root() instanceof Map)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "expected a JSON object for a record, but the value is of type "
                            + parsed(in.get(1)).typeName());
        }
        return convert(child(in.get(1), in.text(2)), in.resultType(), in.zone());
    }

    private static Object convert(Object json, SqlType type, ZoneId zone) {
        String text = text(json);
        if (text == null) {
            return null;
        }
        if (type.array() && !(parsed(json).root() instanceof String)) {
            return Exprs.map(elements(json), element -> convert(element, type.element(), zone));
        }
        boolean staysJson = type.is(SqlType.Kind.JSON) || type.is(SqlType.Kind.JSONB);
        return TextFormat.parse(type, staysJson ? json.toString() : text, zone);
    }

    private static boolean hasKey(Jsonb json, String key) {
        Checkpoint.pass();
        return switch (json.root()) {
            case Map<?, ?> object -> object.containsKey(key);
            case List<?> array -> array.contains(key);
            case null, default -> key.equals(json.root());
        };
    }

    private static boolean contains(Jsonb whole, Jsonb part) {
        // At the top level only, an array contains each of its scalars.
        boolean wrap = whole.root() instanceof List && !(part.root() instanceof List) && !(part.root() instanceof Map);
        return includes(whole.root(), wrap ? Collections.singletonList(part.root()) : part.root());
    }

    private static boolean includes(Object whole, Object part) {
        Checkpoint.pass();
        return switch (part) {
            case Map<?, ?> members ->
                whole instanceof Map<?, ?> object
                        && members.entrySet().stream()
                                .allMatch(member -> object.containsKey(member.getKey())
                                        && includes(object.get(member.getKey()), member.getValue()));
            case List<?> elements ->
                whole instanceof List<?> array
                        && elements.stream()
                                .allMatch(
                                        element -> array.stream().anyMatch(candidate -> includes(candidate, element)));
            case null, default -> new Jsonb(whole).compareTo(new Jsonb(part)) == 0;
        };
    }
}
