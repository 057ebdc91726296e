package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies the tags that select the fields for a rule from one version's text to the next ({@code propagateSchemaTags}). */
final class InlineTags {

    private static final String TAGS = "confluent:tags";
    private static final Pattern PROTOBUF_TAGS = Pattern.compile("confluent\\.\\w+_meta\\s*\\)[^;]*\\btags\\b");

    private InlineTags() {}

    /**
     * Both texts are valid. Tags of types and fields that no longer exist are dropped.
     *
     * @throws RegistryException if the previous version has tags that cannot be copied
     */
    static String propagate(SchemaSource previous, SchemaType type, String text) {
        boolean isProtobuf = previous.type() == SchemaType.PROTOBUF;
        if (isProtobuf
                ? !PROTOBUF_TAGS.matcher(previous.text()).find()
                : !previous.text().contains(TAGS)) {
            return text;
        }
        if (isProtobuf || previous.type() != type) {
            throw new RegistryException(
                    ErrorCode.INVALID_REQUEST,
                    "the field propagateSchemaTags copies tags only between Avro or between JSON schemas; put the tags into the new schema, and turn propagate.schema.tags off");
        }
        JsonNode schema = Json.parse(text);
        Map<String, ObjectNode> targets = elements(type, schema);
        elements(type, Json.parse(previous.text())).forEach((path, element) -> {
            if (!element.path(TAGS).isEmpty() && targets.containsKey(path)) {
                ObjectNode target = targets.get(path);
                List<JsonNode> tags = Stream.of(target, element)
                        .flatMap(node -> node.path(TAGS).valueStream())
                        .distinct()
                        .toList();
                target.putArray(TAGS).addAll(tags);
            }
        });
        return schema.toString();
    }

    private static Map<String, ObjectNode> elements(SchemaType type, JsonNode schema) {
        Map<String, ObjectNode> elements = new HashMap<>();
        if (type == SchemaType.AVRO) {
            collectAvro(schema, "", elements);
        } else {
            collectJson(schema, "", elements);
        }
        return elements;
    }

    /** Finds records and their fields by full name. */
    private static void collectAvro(JsonNode type, String namespace, Map<String, ObjectNode> elements) {
        if (type instanceof ObjectNode record && type.has("fields")) {
            String name = type.path("name").asText();
            String fullName = name.contains(".") ? name : type.path("namespace").asText(namespace) + "." + name;
            elements.put(fullName, record);
            for (JsonNode field : type.get("fields")) {
                if (field instanceof ObjectNode object) {
                    elements.put(fullName + "/" + field.path("name").asText(), object);
                    collectAvro(field.path("type"), fullName.substring(0, fullName.lastIndexOf('.')), elements);
                }
            }
        } else {
            type.forEach(member -> collectAvro(member, namespace, elements));
        }
    }

    /** Finds subschemas by JSON pointer. */
    private static void collectJson(JsonNode node, String path, Map<String, ObjectNode> elements) {
        if (node instanceof ObjectNode object) {
            elements.put(path, object);
            object.forEachEntry((name, member) -> collectJson(member, path + "/" + name, elements));
        } else {
            for (int i = 0; i < node.size(); i++) {
                collectJson(node.get(i), path + "/" + i, elements);
            }
        }
    }
}
