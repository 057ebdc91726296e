package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpCall;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A JSON object in a request, checked to contain only known fields. A null field counts as absent. Every validation
 * failure is a {@link ProxyError} that names the field.
 */
final class Fields {

    private static final int MAX_QUOTE_LENGTH = 80;

    private final JsonNode object;
    private final String path;
    private final int code;

    /**
     * @param path the object's location in the request; empty for the root
     * @param code the error code for validation failures
     */
    Fields(JsonNode object, String path, int code, String... known) {
        this.object = object;
        this.path = path;
        this.code = code;
        if (!object.isObject()) {
            throw new ProxyError(
                    code, (path.isEmpty() ? "the request" : path) + " must be a JSON object with " + fields(known));
        }
        object.fieldNames().forEachRemaining(name -> {
            if (!List.of(known).contains(name)) {
                throw new ProxyError(
                        code,
                        "Unrecognized field " + quoted(name) + (path.isEmpty() ? "" : " in " + path)
                                + "; this request takes " + fields(known) + (path.isEmpty() ? "" : " there"));
            }
        });
    }

    /** Parses a request body, which may be empty. */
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

    /** Returns a missing node for an absent field, and a null node for a null field. */
    JsonNode node(String name) {
        return object.path(name);
    }

    String text(String name) {
        if (!node(name).isTextual() || node(name).textValue().isBlank()) {
            throw invalid(name, "is required and must be a string");
        }
        return node(name).textValue();
    }

    /** Returns a string, number or boolean as a string; null if the field is absent. */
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
            // Rejected below, like a number out of range.
        }
        throw invalid(
                name,
                "must be an integer from " + min + " to " + max + ", not "
                        + (value.isMissingNode() ? "missing" : quoted(value.asText())));
    }

    /** Returns null if the field is absent. */
    Integer integer(String name, int min) {
        return has(name) ? Integer.valueOf((int) number(name, min, Integer.MAX_VALUE)) : null;
    }

    /** Returns epoch milliseconds, given as a number or in ISO 8601. */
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
            // Rejected below, like a time before 1970.
        }
        throw invalid(
                name,
                "must be a time in 1970 or later, such as 2026-02-05T19:14:42Z, not "
                        + quoted(node(name).textValue()));
    }

    Fields object(String name, String... known) {
        return new Fields(node(name), pathOf(name), code, known);
    }

    /** Returns an empty list if the field is absent, as do the methods below. */
    List<Fields> objects(String name, String... known) {
        List<Fields> objects = new ArrayList<>();
        for (JsonNode element : elements(name)) {
            objects.add(new Fields(element, pathOf(name) + "[" + objects.size() + "]", code, known));
        }
        return objects;
    }

    List<String> texts(String name) {
        List<JsonNode> elements = elements(name);
        if (!elements.stream()
                .allMatch(element -> element.isTextual() && !element.textValue().isBlank())) {
            throw invalid(name, "must be a list of names");
        }
        return elements.stream().map(JsonNode::textValue).toList();
    }

    List<Integer> integers(String name) {
        return elements(name).stream()
                .map(element -> (int) number(name, element, 0, Integer.MAX_VALUE))
                .toList();
    }

    private List<JsonNode> elements(String name) {
        if (has(name) && !node(name).isArray()) {
            throw invalid(name, "must be a list");
        }
        return node(name).valueStream().toList();
    }
}
