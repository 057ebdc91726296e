package io.millrace.console.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpCall;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A JSON object of a request that has none but the known fields. A field that is null counts as absent. Every method
 * throws a {@link ProxyError} that names the field.
 */
final class Fields {

    private static final int MAX_QUOTE_LENGTH = 80;

    private final JsonNode object;
    private final String path;
    private final int code;

    /**
     * @param path where the object is in the request; empty for the top
     * @param code the error code of what is refused
     */
    Fields(JsonNode object, String path, int code, String... known) {
        this.object = object;
        this.path = path;
        this.code = code;
        if (!object.isObject()) {
            throw new ProxyError(code, (path.isEmpty() ? "the request" : path) + " must be a JSON object with "
                    + fields(known));
        }
        object.fieldNames().forEachRemaining(name -> {
            if (!List.of(known).contains(name)) {
                throw new ProxyError(code, "Unrecognized field " + quoted(name) + (path.isEmpty() ? "" : " in " + path)
                        + "; this request takes " + fields(known) + (path.isEmpty() ? "" : " there"));
            }
        });
    }

    /** Of a request's body, which may be empty. */
    static Fields of(HttpCall call, String... known) throws IOException {
        return new Fields(RequestParser.single(call.body()), "", ProxyError.INVALID, known);
    }

    private static String fields(String... known) {
        return known.length == 0 ? "no fields" : "the fields " + String.join(", ", known);
    }

    static String quoted(String text) {
        return '"' + (text.length() > MAX_QUOTE_LENGTH ? text.substring(0, MAX_QUOTE_LENGTH) + "..." : text) + '"';
    }

    ProxyError invalid(String name, String problem) {
        return new ProxyError(code, pathOf(name) + " " + problem);
    }

    private String pathOf(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    boolean has(String name) {
        return object.hasNonNull(name);
    }

    /** A missing node if the field is not there, a null node if it is null. */
    JsonNode node(String name) {
        return object.path(name);
    }

    /** For fields of Confluent's API that need a schema registry. */
    void rejectSchemas(String... names) {
        for (String name : names) {
            if (has(name)) {
                throw invalid(name, "is not supported: there is no schema registry; serialize the data yourself and"
                        + " send it as binary");
            }
        }
    }

    String text(String name) {
        if (!node(name).isTextual() || node(name).textValue().isBlank()) {
            throw invalid(name, "must be given, as a string");
        }
        return node(name).textValue();
    }

    /** A string, number or boolean as text; null if it is absent. */
    String scalar(String name) {
        if (node(name).isContainerNode()) {
            throw invalid(name, "must be a string");
        }
        return has(name) ? node(name).asText() : null;
    }

    boolean flag(String name, boolean defaultValue) {
        String text = scalar(name);
        if (text != null && !text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw invalid(name, "must be true or false, not " + quoted(text));
        }
        return text == null ? defaultValue : Boolean.parseBoolean(text);
    }

    long number(String name, long min, long max) {
        return number(name, node(name), min, max);
    }

    private long number(String name, JsonNode value, long min, long max) {
        try {
            long number = Long.parseLong(value.asText());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Refused below, like a number out of range.
        }
        throw invalid(name, "must be a whole number from " + min + " to " + max + ", not "
                + (value.isMissingNode() ? "missing" : quoted(value.asText())));
    }

    /** Null if it is absent. */
    Integer integer(String name, int min) {
        return has(name) ? Integer.valueOf((int) number(name, min, Integer.MAX_VALUE)) : null;
    }

    /** Milliseconds since 1970, given as such or in ISO 8601. */
    long time(String name) {
        if (!node(name).isTextual()) {
            return number(name, 0, Long.MAX_VALUE);
        }
        try {
            long millis = Instant.parse(node(name).textValue()).toEpochMilli();
            if (millis >= 0) {
                return millis;
            }
        } catch (DateTimeException | ArithmeticException _) {
            // Refused below, like a time before 1970.
        }
        throw invalid(name, "must be a time from 1970 on, like 2026-02-05T19:14:42Z, not "
                + quoted(node(name).textValue()));
    }

    Fields object(String name, String... known) {
        return new Fields(node(name), pathOf(name), code, known);
    }

    /** Empty if it is absent, as are the lists below. */
    List<Fields> objects(String name, String... known) {
        List<Fields> objects = new ArrayList<>();
        for (JsonNode element : elements(name)) {
            objects.add(new Fields(element, pathOf(name) + "[" + objects.size() + "]", code, known));
        }
        return objects;
    }

    List<String> texts(String name) {
        List<JsonNode> elements = elements(name);
        if (!elements.stream().allMatch(element -> element.isTextual() && !element.textValue().isBlank())) {
            throw invalid(name, "must be a list of names");
        }
        return elements.stream().map(JsonNode::textValue).toList();
    }

    List<Integer> integers(String name) {
        return elements(name).stream().map(element -> (int) number(name, element, 0, Integer.MAX_VALUE)).toList();
    }

    private List<JsonNode> elements(String name) {
        if (has(name) && !node(name).isArray()) {
            throw invalid(name, "must be a list");
        }
        return node(name).valueStream().toList();
    }
}
