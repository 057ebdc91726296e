package io.millrace.streams.job;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.streams.flow.FlowHost;
import io.millrace.streams.flow.MainSpec;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a job file says.
 *
 * @param name   of this run: its consumer group, and the prefix of its internal topics
 * @param job    which {@code StreamJob} of the installed plugins
 * @param config handed to it
 * @param main   present if the job runs a {@code main} method; {@code job} is then only a label
 */
record JobSpec(String name, String job, Map<String, String> config, Optional<MainSpec> main) {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    /** What topic names may consist of, because it becomes part of some; short enough to leave room for the rest. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,100}");
    private static final Set<String> MEMBERS = Set.of("name", "job", "config");
    private static final Set<String> MAIN_MEMBERS = Set.of("name", "plugin", "main", "args", "system_properties", "env", "config");

    JobSpec {
        config = Map.copyOf(config);
    }

    JobSpec(String name, String job, Map<String, String> config) {
        this(name, job, config, Optional.empty());
    }

    /** @throws IllegalArgumentException naming the member that is wrong */
    static JobSpec read(InputStream json, String from) throws IOException {
        JsonNode root;
        try {
            root = MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(from + " is not valid JSON: " + e.getOriginalMessage());
        }
        if (root == null || !root.isObject()) {
            throw new IllegalArgumentException(from + " must be an object {\"name\": .., \"job\": .., \"config\": {..}}");
        }
        Set<String> unknown = new TreeSet<>();
        root.fieldNames().forEachRemaining(unknown::add);
        unknown.removeAll(root.has("plugin") ? MAIN_MEMBERS : MEMBERS);
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(from + ": unknown fields " + unknown + (root.has("plugin")
                    ? "; a job that runs main() has name, plugin, main, args, system_properties, env and config" : "; a job has name, job and config"));
        }
        String name = text(root, "name", from);
        if (!NAME.matcher(name).matches() || name.equals(".") || name.equals("..")) {
            throw new IllegalArgumentException(from + ": the name \"" + name + "\" must be 1 to 100 letters, digits, '.', '_' or '-'");
        }
        Map<String, String> config = strings(root, "config", from);
        if (!root.has("plugin")) {
            return new JobSpec(name, text(root, "job", from), config);
        }
        JsonNode args = root.path("args");
        if (!args.isMissingNode() && !(args.isArray() && args.valueStream().allMatch(JsonNode::isTextual))) {
            throw new IllegalArgumentException(from + ": args must be an array of strings");
        }
        MainSpec main = new MainSpec(text(root, "plugin", from), root.has("main") ? text(root, "main", from) : "",
                args.valueStream().map(JsonNode::textValue).toList(), strings(root, "system_properties", from), strings(root, "env", from));
        // The name is not shown, because a mistyped one may contain the value.
        if (main.env().keySet().stream().anyMatch(variable -> !variable.matches("[^=\\x00]+"))) {
            throw new IllegalArgumentException(from + ": a name in env is empty, or contains '=' or NUL; write {\"NAME\": \"VALUE\"}");
        }
        return new JobSpec(name, main.mainClass().isEmpty() ? main.plugin() : main.mainClass(), config, Optional.of(main));
    }

    private static Map<String, String> strings(JsonNode root, String member, String from) {
        JsonNode config = root.path(member);
        if (!config.isMissingNode() && !config.isObject()) {
            throw new IllegalArgumentException(from + ": " + member + " must be an object with string values");
        }
        Map<String, String> values = new LinkedHashMap<>();
        config.properties().forEach(entry -> {
            if (!entry.getValue().isValueNode() || entry.getValue().isNull()) {
                throw new IllegalArgumentException(from + ": setting \"" + entry.getKey() + "\" must be a string");
            }
            values.put(entry.getKey(), entry.getValue().asText());
        });
        return values;
    }

    private static String text(JsonNode root, String member, String from) {
        JsonNode value = root.path(member);
        if (!value.isTextual() || value.textValue().isBlank()) {
            throw new IllegalArgumentException(from + ": the field \"" + member + "\" is missing or not a string");
        }
        return value.textValue();
    }

    /** Whether a {@link FlowHost} defines it. */
    boolean isBuiltIn() {
        return main.isEmpty() && job.startsWith(FlowHost.PREFIX);
    }

    /** The fields that only a job with a {@code main} method has. */
    Map<String, Object> mainFields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        main.ifPresent(spec -> {
            fields.put("plugin", spec.plugin());
            if (!spec.mainClass().isEmpty()) {
                fields.put("main", spec.mainClass());
            }
            fields.put("args", spec.args());
            fields.put("system_properties", spec.systemProperties());
            // Earlier releases reject the field.
            if (!spec.env().isEmpty()) {
                fields.put("env", spec.env());
            }
        });
        return fields;
    }

    /** The names of the fields that have another value in the other one. A client cannot tell, because it sees no secrets. */
    List<String> differences(JobSpec other) {
        Map<String, Object> own = mainFields();
        own.put("config", config);
        Map<String, Object> others = other.mainFields();
        others.put("config", other.config);
        return Stream.of("plugin", "main", "args", "system_properties", "env", "config").filter(field -> !Objects.equals(own.get(field), others.get(field))).toList();
    }

    byte[] toJson() {
        Map<String, Object> fields = mainFields();
        fields.putAll(main.isPresent() ? Map.of("name", name, "config", config) : Map.of("name", name, "job", job, "config", config));
        try {
            return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(fields);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
