package io.millrace.schemas.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.Json;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;

/** Reads JSON as values of a Connect schema. */
enum JsonValueReader {
    /** Skips undeclared properties. */
    LENIENT,
    /** Rejects undeclared properties and unlisted values, which tells the branches of a union apart. */
    EXACT;

    /** The name of a struct with an optional field per branch. */
    static final String UNION = "io.confluent.connect.json.OneOf";
    /** The name of a string that holds any value as JSON text. */
    static final String ANY = "io.millrace.connect.JsonText";
    /** The parameter with the JSON array of a schema's {@code enum} or {@code const}. */
    static final String LITERALS = "json.enum";

    /** Skips a default that violates the schema, which JSON Schema allows, and that of a struct (KAFKA-12694). */
    static void setDefault(SchemaBuilder schema, JsonNode value) {
        try {
            if (!value.isNull()
                    && !value.isMissingNode()
                    && schema.defaultValue() == null
                    && schema.type() != Schema.Type.STRUCT) {
                schema.defaultValue(LENIENT.read(schema, value, "the default"));
            }
        } catch (InvalidDataException | DataException _) {
            // The data is readable without it.
        }
    }

    /**
     * @param name the value's name for an error
     * @throws InvalidDataException if the JSON does not match the schema
     */
    Object read(Schema schema, JsonNode json, String name) {
        if (json.isMissingNode() && schema.defaultValue() != null) {
            return schema.defaultValue();
        }
        if (json.isMissingNode() || json.isNull()) {
            require(schema.isOptional(), name, "present");
            return null;
        }
        if (this == EXACT && schema.parameters() != null && schema.parameters().containsKey(LITERALS)) {
            String literals = schema.parameters().get(LITERALS);
            require(Json.parse(literals).valueStream().anyMatch(json::equals), name, "one of " + literals);
        }
        try {
            return present(schema, json, name);
        } catch (ArithmeticException | DataException e) {
            throw new InvalidDataException(name + " does not fit its type: " + e.getMessage(), e);
        }
    }

    private Object present(Schema schema, JsonNode json, String name) {
        return switch (schema.type()) {
            case BOOLEAN -> {
                require(json.isBoolean(), name, "true or false");
                yield json.booleanValue();
            }
            case INT8 -> number(json, name).byteValueExact();
            case INT16 -> number(json, name).shortValueExact();
            case INT32 -> LogicalValues.toLogical(schema, number(json, name).intValueExact());
            case INT64 -> LogicalValues.toLogical(schema, number(json, name).longValueExact());
            case FLOAT32 -> number(json, name).floatValue();
            case FLOAT64 -> number(json, name).doubleValue();
            case STRING -> ANY.equals(schema.name()) ? json.toString() : text(json, name);
            case BYTES -> bytes(schema, json, name);
            case ARRAY -> {
                require(json.isArray(), name, "an array");
                yield json.valueStream()
                        .map(item -> read(schema.valueSchema(), item, name))
                        .toList();
            }
            case MAP -> map(schema, json, name);
            case STRUCT -> UNION.equals(schema.name()) ? union(schema, json, name) : struct(schema, json, name);
        };
    }

    private static BigDecimal number(JsonNode json, String name) {
        require(json.isNumber(), name, "a number");
        return json.decimalValue();
    }

    private static String text(JsonNode json, String name) {
        require(json.isTextual(), name, "a string");
        return json.textValue();
    }

    private static Object bytes(Schema schema, JsonNode json, String name) {
        if (json.isNumber() && Decimal.LOGICAL_NAME.equals(schema.name())) {
            return LogicalValues.rescale(json.decimalValue(), schema);
        }
        String base64 = text(json, name);
        try {
            return LogicalValues.toLogical(schema, Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw new InvalidDataException(name + " is not valid Base64 of its type: " + e.getMessage(), e);
        }
    }

    private Map<Object, Object> map(Schema schema, JsonNode json, String name) {
        Map<Object, Object> map = new LinkedHashMap<>();
        if (AvroSchemaGenerator.hasStringKeys(schema) && !json.isArray()) {
            require(json.isObject(), name, "an object");
            json.forEachEntry((key, value) -> map.put(key, read(schema.valueSchema(), value, name)));
        } else {
            require(json.isArray(), name, "an array");
            json.forEach(entry -> map.put(
                    read(schema.keySchema(), entry.path("key"), name),
                    read(schema.valueSchema(), entry.path("value"), name)));
        }
        return map;
    }

    private Struct struct(Schema schema, JsonNode json, String name) {
        require(json.isObject(), name, "an object");
        require(
                this == LENIENT || json.propertyStream().allMatch(member -> schema.field(member.getKey()) != null),
                name,
                "free of undeclared properties");
        Struct struct = new Struct(schema);
        for (Field field : schema.fields()) {
            struct.put(field, read(field.schema(), json.path(field.name()), "property " + field.name()));
        }
        return struct;
    }

    private Struct union(Schema schema, JsonNode json, String name) {
        for (JsonValueReader reader : this == EXACT ? List.of(EXACT) : List.of(EXACT, LENIENT)) {
            for (Field branch : schema.fields()) {
                try {
                    return new Struct(schema).put(branch, reader.read(branch.schema(), json, name));
                } catch (InvalidDataException _) {
                    // A later branch may match.
                }
            }
        }
        throw new InvalidDataException(name + " matches no branch of its union");
    }

    private static void require(boolean condition, String name, String expected) {
        if (!condition) {
            throw new InvalidDataException(name + " must be " + expected);
        }
    }
}
