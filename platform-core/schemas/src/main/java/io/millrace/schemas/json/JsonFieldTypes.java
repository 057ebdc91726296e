package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.FieldTypes;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The SQL types of the properties that a JSON Schema declares directly, with one type besides null. */
final class JsonFieldTypes {

    private JsonFieldTypes() {}

    static Map<String, String> of(JsonNode schema) {
        return FieldTypes.of(properties(withoutNull(schema)), JsonFieldTypes::properties, JsonFieldTypes::type);
    }

    private static Map<String, JsonNode> properties(JsonNode schema) {
        return schema.path("properties")
                .propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, property -> withoutNull(property.getValue())));
    }

    /** Kafka Connect's converter writes an optional type as a choice between it and null. */
    private static JsonNode withoutNull(JsonNode schema) {
        List<JsonNode> branches = schema.path(schema.has("oneOf") ? "oneOf" : "anyOf")
                .valueStream()
                .filter(branch -> !branch.path("type").asText().equals("null"))
                .toList();
        return branches.size() == 1 ? branches.getFirst() : schema;
    }

    private static String type(JsonNode schema) {
        if (schema.path("title").asText().startsWith("io.debezium.")) {
            return schema.path("title").asText();
        }
        JsonNode declared = schema.path("type");
        List<String> types = declared.isArray()
                ? declared.valueStream()
                        .map(JsonNode::asText)
                        .filter(type -> !type.equals("null"))
                        .toList()
                : List.of(declared.asText());
        return switch (types.size() == 1 ? types.getFirst() : "") {
            case "boolean" -> "boolean";
            case "integer" -> "bigint";
            case "number" -> "numeric";
            case "string" ->
                switch (schema.path("format").asText()) {
                    case "date-time" -> "timestamptz";
                    case "date" -> "date";
                    default -> "text";
                };
            case "object", "array" -> "jsonb";
            default -> null;
        };
    }
}
