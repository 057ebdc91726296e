package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.AvroSchemaGenerator.PARAMETERS;
import static io.millrace.schemas.connect.AvroSchemaGenerator.TYPE;
import static io.millrace.schemas.connect.AvroSchemaGenerator.VERSION;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;

/**
 * Encodes the values of one Connect schema as JSON, and describes them in a JSON Schema of draft 7. What that cannot
 * express goes into {@code connect.*} keywords. Immutable.
 */
final class ConnectToJsonSchema implements RecordEncoder {

    /** A field's position, because the order of JSON members has no meaning. */
    static final String INDEX = "connect.index";

    private final Schema schema;
    private final JsonValueWriter values;
    private final boolean hasOpenObjects;

    ConnectToJsonSchema(Schema schema, ConverterSettings settings) {
        this.schema = schema;
        this.values = new JsonValueWriter(settings.keepsNulls(), settings.hasNumericDecimals());
        this.hasOpenObjects = settings.hasOpenObjects();
    }

    /** A null key or value is a null record, so the top-level type is never optional. */
    @Override
    public String schemaText() {
        return required(schema).toString();
    }

    @Override
    public Optional<String> recordName() {
        return Optional.ofNullable(schema.name());
    }

    @Override
    public byte[] encode(Object value) {
        return Json.bytes(values.write(schema, value, "the value"));
    }

    private ObjectNode type(Schema type) {
        if (!type.isOptional()) {
            return required(type);
        }
        ObjectNode nullable = Json.object();
        nullable.putArray("oneOf").add(Json.object().put("type", "null")).add(required(type));
        return nullable;
    }

    private ObjectNode required(Schema type) {
        ObjectNode json = Json.object();
        String name = type.type().getName();
        switch (type.type()) {
            case BOOLEAN, STRING -> json.put("type", name);
            case INT8, INT16, INT32, INT64 -> json.put("type", "integer").put(TYPE, name);
            case FLOAT32, FLOAT64 -> json.put("type", "number").put(TYPE, name);
            case BYTES -> {
                boolean isNumber = values.hasNumericDecimals() && Decimal.LOGICAL_NAME.equals(type.name());
                json.put("type", isNumber ? "number" : "string").put(TYPE, name);
            }
            case ARRAY -> json.put("type", "array").set("items", type(type.valueSchema()));
            case MAP -> map(type, json);
            case STRUCT -> struct(type, json);
        }
        Optional.ofNullable(type.name()).ifPresent(title -> json.put("title", title));
        Optional.ofNullable(type.doc()).ifPresent(doc -> json.put("description", doc));
        Optional.ofNullable(type.version()).ifPresent(version -> json.put(VERSION, version));
        if (type.parameters() != null) {
            new TreeMap<>(type.parameters()).forEach(json.putObject(PARAMETERS)::put);
        }
        values.defaultValue(type).ifPresent(value -> json.set("default", value));
        return json;
    }

    private void map(Schema map, ObjectNode json) {
        if (AvroSchemaGenerator.hasStringKeys(map)) {
            json.put("type", "object").put(TYPE, "map").set("additionalProperties", type(map.valueSchema()));
            return;
        }
        ObjectNode entry =
                json.put("type", "array").put(TYPE, "map").putObject("items").put("type", "object");
        entry.withObjectProperty("properties").set("key", type(map.keySchema()));
        entry.withObjectProperty("properties").set("value", type(map.valueSchema()));
    }

    private void struct(Schema struct, ObjectNode json) {
        ObjectNode properties = json.put("type", "object").putObject("properties");
        for (Field field : struct.fields()) {
            properties.set(field.name(), type(field.schema()).put(INDEX, field.index()));
            if (!field.schema().isOptional()
                    && values.defaultValue(field.schema()).isEmpty()) {
                json.withArrayProperty("required").add(field.name());
            }
        }
        if (!hasOpenObjects) {
            json.put("additionalProperties", false);
        }
    }
}
