package io.millrace.connect.herder;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.api.text.TextFile;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.store.TargetState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A connector as a file of the node's {@code etc/connectors} asks for it, in one of the forms that Kafka Connect's standalone worker takes: a create request
 * {@code {"name": ..., "config": {...}}}, an object of settings with a name among them (KIP-980), or properties. A file of JSON may have several, one after
 * the other or in a list, and comments.
 */
record ConnectorFile(String name, Map<String, String> config, TargetState initial) {

    private static final Pattern COMMENT = Pattern.compile("(#|//|/\\*|\\*).*");
    private static final Pattern PROPERTY = Pattern.compile("[\\w.]+\\s*[=:].*");
    private static final Set<String> REQUEST = Set.of("name", "config", "initial_state");
    /** What {@code GET /connectors/NAME} answers besides: files are made of that, too. */
    private static final Set<String> REPORTED = Set.of("tasks", "type");

    private static final ObjectMapper JSON = JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS,
            JsonReadFeature.ALLOW_TRAILING_COMMA).build();
    private static final ObjectMapper STRICT = ((JsonMapper) JSON).rebuild().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION).build();

    /**
     * @param remark told of what is not as it seems to be meant, but does not keep the connectors from being used
     * @throws IllegalArgumentException if there is anything in it that cannot be used, saying where and what to mend
     */
    static List<ConnectorFile> parse(TextFile file, Consumer<String> remark) {
        String text = file.content();
        String first = text.lines().map(String::strip).filter(line -> !line.isEmpty() && !COMMENT.matcher(line).matches()).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the file is empty; it should have the form {\"name\": \"...\", \"config\": {...}}"));
        if (PROPERTY.matcher(first).matches()) {
            Map<String, String> properties = file.properties();
            return List.of(of(properties.get("name"), properties, TargetState.STARTED));
        }
        List<ConnectorFile> connectors = new ArrayList<>();
        for (JsonNode one : read(text, remark)) {
            if (one.isArray()) {
                one.forEach(each -> connectors.add(of(each, remark)));
            } else {
                connectors.add(of(one, remark));
            }
        }
        return connectors;
    }

    private static List<JsonNode> read(String text, Consumer<String> remark) {
        try {
            return read(STRICT, text);
        } catch (JsonProcessingException e) {
            if (!e.getOriginalMessage().startsWith("Duplicate field")) {
                throw new IllegalArgumentException(place(e) + e.getOriginalMessage(), e);
            }
            remark.accept(place(e) + e.getOriginalMessage() + "; the last one is used");
        }
        try {
            return read(JSON, text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(place(e) + e.getOriginalMessage(), e);
        }
    }

    private static List<JsonNode> read(ObjectMapper mapper, String text) throws JsonProcessingException {
        try (MappingIterator<JsonNode> values = mapper.readerFor(JsonNode.class).readValues(text)) {
            return values.readAll();
        } catch (JsonProcessingException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String place(JsonProcessingException e) {
        return e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ", column " + e.getLocation().getColumnNr() + ": ";
    }

    private static ConnectorFile of(JsonNode json, Consumer<String> remark) {
        if (!json.isObject()) {
            throw new IllegalArgumentException("a connector must have the form {\"name\": \"...\", \"config\": {...}}, but is " + json.getNodeType());
        }
        String name = json.path("name").isValueNode() && !json.path("name").isNull() ? json.path("name").asText() : null;
        if (!json.path("config").isObject()) {
            return of(name, strings(json), TargetState.STARTED);
        }
        Set<String> unknown = new TreeSet<>();
        json.fieldNames().forEachRemaining(unknown::add);
        unknown.removeAll(REQUEST);
        unknown.removeAll(REPORTED);
        if (!unknown.isEmpty()) {
            remark.accept("connector " + name + ": " + String.join(", ", unknown) + " is outside \"config\" and is ignored; move settings into \"config\"");
        }
        Map<String, String> config = strings(json.get("config"));
        String inside = config.get("name");
        if (name != null && inside != null && !inside.strip().equals(name.strip())) {
            throw new IllegalArgumentException("the connector is named " + name + " but its \"config\" has the name " + inside + "; remove one of the two");
        }
        return of(name == null ? inside : name, config, initial(json.path("initial_state").asText("RUNNING")));
    }

    private static ConnectorFile of(String name, Map<String, String> config, TargetState initial) {
        if (name == null || name.isBlank()) {
            throw new IllegalArgumentException("a connector has no \"name\"; it should have the form {\"name\": \"...\", \"config\": {...}}");
        }
        String type = config.get(ConnectorConfig.CONNECTOR_CLASS);
        if (type == null || type.isBlank()) {
            throw new IllegalArgumentException("connector " + name.strip() + " has no \"connector.class\" among its settings");
        }
        Map<String, String> named = new LinkedHashMap<>(config);
        named.put("name", name.strip());
        return new ConnectorFile(name.strip(), named, initial);
    }

    private static TargetState initial(String state) {
        return switch (state.strip().toUpperCase(Locale.ROOT)) {
            case "RUNNING" -> TargetState.STARTED;
            case "PAUSED" -> TargetState.PAUSED;
            case "STOPPED" -> TargetState.STOPPED;
            default -> throw new IllegalArgumentException("initial_state must be RUNNING, PAUSED or STOPPED, not " + state);
        };
    }

    private static Map<String, String> strings(JsonNode object) {
        Map<String, String> strings = new LinkedHashMap<>();
        object.properties().forEach(entry -> strings.put(entry.getKey(), string(entry.getKey(), entry.getValue())));
        return strings;
    }

    /** A list is written with commas, as Kafka Connect has them. */
    private static String string(String key, JsonNode value) {
        if (value.isArray()) {
            List<String> entries = new ArrayList<>();
            value.forEach(entry -> entries.add(entry.isArray() ? string(key, JSON.missingNode()) : string(key, entry)));
            return String.join(",", entries);
        }
        if (value.isObject() || value.isMissingNode()) {
            throw new IllegalArgumentException("the value of \"" + key + "\" must be a string, a number, true, false or a list of them");
        }
        return value.isNull() ? null : value.asText();
    }
}
