package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Stream;

/** A partition of all JSON values. JSON Schema's type {@code number} is {@link #INTEGER} and {@link #FRACTION}. */
enum Kind {
    NULL("null"),
    BOOLEAN("boolean"),
    INTEGER("integer"),
    FRACTION("number"),
    STRING("string"),
    ARRAY("array"),
    OBJECT("object");

    private final String type;

    Kind(String type) {
        this.type = type;
    }

    static Kind of(JsonNode value) {
        return switch (value.getNodeType()) {
            case BOOLEAN -> BOOLEAN;
            case NUMBER -> value.decimalValue().stripTrailingZeros().scale() <= 0 ? INTEGER : FRACTION;
            case STRING -> STRING;
            case ARRAY -> ARRAY;
            case OBJECT -> OBJECT;
            default -> NULL;
        };
    }

    /** Whether the schema's {@code type} keyword admits this kind. */
    boolean isAllowedBy(Subschema schema) {
        JsonNode types = schema.get("type");
        return types.isMissingNode()
                || (types.isArray() ? types.valueStream() : Stream.of(types))
                        .map(JsonNode::asText)
                        .anyMatch(name -> name.equals(type) || this == INTEGER && name.equals(FRACTION.type));
    }

    @Override
    public String toString() {
        return type;
    }
}
