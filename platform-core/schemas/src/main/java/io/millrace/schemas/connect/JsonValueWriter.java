package io.millrace.schemas.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;

/**
 * Writes Connect values as JSON. {@link JsonValueReader} is the inverse.
 *
 * @param keepsNulls whether null in an optional field stays null although the field has a default
 * @param hasNumericDecimals whether a decimal is a number, and not its unscaled value in Base64
 */
record JsonValueWriter(boolean keepsNulls, boolean hasNumericDecimals) {

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** @return empty if the schema has no default, or one that JSON cannot hold */
    Optional<JsonNode> defaultValue(Schema schema) {
        try {
            return Optional.ofNullable(schema.defaultValue()).map(value -> write(schema, value, "the default"));
        } catch (DataException _) {
            return Optional.empty();
        }
    }

    /** @param name the value's name for an error */
    JsonNode write(Schema schema, Object given, String name) {
        Object value = given == null && !(schema.isOptional() && keepsNulls) ? schema.defaultValue() : given;
        if (value == null) {
            if (!schema.isOptional()) {
                throw new DataException(name + " is null, but its schema is not optional");
            }
            return NODES.nullNode();
        }
        if (hasNumericDecimals && value instanceof BigDecimal decimal) {
            return DecimalNode.valueOf(decimal);
        }
        Object primitive = LogicalValues.toPrimitive(schema, value);
        return switch (schema.type()) {
            case BOOLEAN -> NODES.booleanNode((Boolean) primitive);
            case INT8 -> NODES.numberNode((Byte) primitive);
            case INT16 -> NODES.numberNode((Short) primitive);
            case INT32 -> NODES.numberNode((Integer) primitive);
            case INT64 -> NODES.numberNode((Long) primitive);
            case FLOAT32 -> finite(NODES.numberNode((Float) primitive), name);
            case FLOAT64 -> finite(NODES.numberNode((Double) primitive), name);
            case STRING -> NODES.textNode((String) primitive);
            case BYTES -> NODES.textNode(Base64.getEncoder().encodeToString((byte[]) primitive));
            case ARRAY ->
                Json.array()
                        .addAll(((Collection<?>) value)
                                .stream()
                                        .map(item -> write(schema.valueSchema(), item, name))
                                        .toList());
            case MAP -> map(schema, (Map<?, ?>) value, name);
            case STRUCT -> struct(schema, (Struct) value);
        };
    }

    private static JsonNode finite(JsonNode number, String name) {
        if (!Double.isFinite(number.doubleValue())) {
            throw new DataException(
                    name + " is " + number.asText() + ", which JSON cannot represent; use Avro or Protobuf");
        }
        return number;
    }

    private JsonNode map(Schema schema, Map<?, ?> map, String name) {
        if (AvroSchemaGenerator.hasStringKeys(schema)) {
            ObjectNode object = Json.object();
            map.forEach((key, value) -> object.set((String) key, write(schema.valueSchema(), value, name)));
            return object;
        }
        ArrayNode entries = Json.array();
        map.forEach((key, value) -> entries.addObject()
                .<ObjectNode>set("key", write(schema.keySchema(), key, name))
                .set("value", write(schema.valueSchema(), value, name)));
        return entries;
    }

    private JsonNode struct(Schema schema, Struct struct) {
        ObjectNode object = Json.object();
        for (Field field : schema.fields()) {
            object.set(
                    field.name(),
                    write(field.schema(), struct.getWithoutDefault(field.name()), "field " + field.name()));
        }
        return object;
    }
}
