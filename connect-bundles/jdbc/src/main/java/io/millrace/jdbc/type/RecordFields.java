package io.millrace.jdbc.type;

import java.math.BigDecimal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/**
 * The fields of a record with what they mean. That is in the schema if there is one, else in two headers of Millrace's own capture: one names the semantic
 * types that JSON without a schema leaves out, the other has the text of values that their form cannot hold.
 */
public final class RecordFields {

    static final String TYPES = "millrace.types";
    static final String VALUES = "millrace.values";

    private record Meaning(SemanticType type, int parameter) {}

    private final Predicate<Object> isPlaceholder;
    private String knownHeader;
    private Map<String, Meaning> known = Map.of();

    /** @param isPlaceholder whether a value stands for one that is not there: it stays as it is, whatever its field means */
    public RecordFields(Predicate<Object> isPlaceholder) {
        this.isPlaceholder = isPlaceholder;
    }

    /** @return null if the data has no fields; not to be changed, for it may be the data itself */
    @SuppressWarnings("unchecked")
    public Map<String, Object> read(Headers headers, Object data) {
        if (headers.isEmpty() && data instanceof HashMap<?, ?> map && hasNames(map)) {
            return (Map<String, Object>) map;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        switch (data) {
            case Struct struct -> {
                for (Field field : struct.schema().fields()) {
                    Object value = struct.getWithoutDefault(field.name());
                    fields.put(field.name(), isPlaceholder.test(value) ? value : read(field.schema(), value));
                }
            }
            case Map<?, ?> map -> {
                Map<String, Meaning> meanings = meanings(headers);
                map.forEach((name, value) -> {
                    Meaning meaning = meanings.get(name);
                    fields.put(String.valueOf(name), meaning == null || isPlaceholder.test(value) ? value : meaning.type().read(value, meaning.parameter()));
                });
            }
            case null, default -> {
                return null;
            }
        }
        Header exact = headers.lastWithName(VALUES);
        if (exact != null) {
            restore(fields, pairs(String.valueOf(exact.value())));
        }
        return fields;
    }

    /** A negative zero stays a number, so that it does not change the type of a new column. In a list it is named {@code column[index]}. */
    private static void restore(Map<String, Object> fields, Map<String, String> texts) {
        fields.replaceAll((name, value) -> {
            String text = texts.get(name);
            if (text != null) {
                return text.equals("-0") ? negativeZero(value) : text;
            }
            if (value instanceof List<?> list) {
                List<Object> restored = new ArrayList<>(list.size());
                list.forEach(element -> restored.add("-0".equals(texts.get(name + "[" + restored.size() + "]")) ? negativeZero(element) : element));
                return restored;
            }
            return value;
        });
    }

    private static Object negativeZero(Object zero) {
        return zero instanceof Float ? (Object) (-0f) : zero instanceof Double ? (Object) (-0d) : zero;
    }

    private static boolean hasNames(Map<?, ?> map) {
        for (Object key : map.keySet()) {
            if (!(key instanceof String)) {
                return false;
            }
        }
        return true;
    }

    /** The value as what its schema says it is; as it came if that is all that there is to say. */
    static Object read(Schema schema, Object value) {
        if (value == null || schema == null || value instanceof BigDecimal) {
            return value;
        }
        Schema leaf = schema;
        while (leaf.name() == null && leaf.type() == Schema.Type.ARRAY && value instanceof List) {
            leaf = leaf.valueSchema();
        }
        SemanticType type = leaf.name() == null ? null : SemanticType.of(leaf.name());
        return type == null ? value : type.read(value, type.parameter(leaf));
    }

    /** The header is the same in nearly all records of a topic. */
    private Map<String, Meaning> meanings(Headers headers) {
        Header header = headers.lastWithName(TYPES);
        if (header == null) {
            return Map.of();
        }
        String text = String.valueOf(header.value());
        if (!text.equals(knownHeader)) {
            Map<String, Meaning> meanings = new HashMap<>();
            pairs(text).forEach((column, type) -> {
                String[] parts = type.split(":", 2);
                SemanticType named = SemanticType.of(parts[0]);
                if (named != null) {
                    meanings.put(column, new Meaning(named, parts.length == 1 ? 0 : Integer.parseInt(parts[1])));
                }
            });
            known = meanings;
            knownHeader = text;
        }
        return known;
    }

    private static Map<String, String> pairs(String text) {
        Map<String, String> pairs = new HashMap<>();
        for (String pair : text.split("&")) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                pairs.put(URLDecoder.decode(parts[0], StandardCharsets.UTF_8), URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            }
        }
        return pairs;
    }
}
