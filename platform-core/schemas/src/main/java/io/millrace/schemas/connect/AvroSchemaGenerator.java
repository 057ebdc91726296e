package io.millrace.schemas.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.schemas.format.Json;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/** Writes the Avro schema for one Connect schema. What Avro cannot express goes into {@code connect.*} properties. */
final class AvroSchemaGenerator {

    static final String NAME = "connect.name";
    static final String TYPE = "connect.type";
    static final String VERSION = "connect.version";
    static final String DOC = "connect.doc";
    static final String PARAMETERS = "connect.parameters";
    static final String INTERNAL_TYPE = "connect.internal.type";
    static final String MAP_ENTRY = "MapEntry";
    static final String NAMESPACE = "io.confluent.connect.avro.";
    static final String UNNAMED = NAMESPACE + "ConnectDefault";
    private static final String PRECISION = "connect.decimal.precision";
    private static final int DEFAULT_PRECISION = 64;

    /** The records that are defined. A later use refers to one by name. */
    private final Map<List<Object>, String> recordNames = new HashMap<>();

    private final Set<String> usedNames = new HashSet<>();

    private AvroSchemaGenerator() {}

    /** A null key or value is a null record, so the top-level type is never optional. */
    static JsonNode generate(Schema schema) {
        return new AvroSchemaGenerator().required(schema);
    }

    /** A field's default must have the type of its union's first branch. */
    static int nullBranch(Schema schema) {
        return defaultJson(schema).isPresent() ? 1 : 0;
    }

    /** Avro's maps have string keys. Other maps become arrays of entries. */
    static boolean hasStringKeys(Schema map) {
        return map.keySchema().type() == Schema.Type.STRING && !map.keySchema().isOptional();
    }

    private JsonNode type(Schema schema) {
        JsonNode type = required(schema);
        return schema.isOptional() ? Json.array().add(type).insert(nullBranch(schema), "null") : type;
    }

    private JsonNode required(Schema schema) {
        if (schema.type() == Schema.Type.STRUCT) {
            return record(schema);
        }
        ObjectNode type = Json.object();
        switch (schema.type()) {
            case INT8, INT16 -> type.put("type", "int").put(TYPE, schema.type().getName());
            case INT32 -> type.put("type", "int");
            case INT64 -> type.put("type", "long");
            case FLOAT32 -> type.put("type", "float");
            case FLOAT64 -> type.put("type", "double");
            case ARRAY -> type.put("type", "array").set("items", type(schema.valueSchema()));
            case MAP -> map(schema, type);
            default -> type.put("type", schema.type().getName());
        }
        addLogicalType(schema, type);
        addMetadata(schema, type);
        return type.size() == 1 ? type.get("type") : type;
    }

    private void map(Schema schema, ObjectNode type) {
        if (hasStringKeys(schema)) {
            type.put("type", "map").set("values", type(schema.valueSchema()));
            return;
        }
        ObjectNode entry = type.put("type", "array")
                .putObject("items")
                .put("type", "record")
                .put("name", Identifiers.unique(NAMESPACE + MAP_ENTRY, usedNames))
                .put(INTERNAL_TYPE, MAP_ENTRY);
        entry.withArray("fields").addObject().put("name", "key").set("type", type(schema.keySchema()));
        entry.withArray("fields").addObject().put("name", "value").set("type", type(schema.valueSchema()));
    }

    private JsonNode record(Schema schema) {
        List<Object> definition =
                Arrays.asList(schema.name(), schema.version(), schema.doc(), schema.parameters(), schema.fields());
        if (recordNames.containsKey(definition)) {
            return TextNode.valueOf(recordNames.get(definition));
        }
        String name = Identifiers.unique(fullName(schema), usedNames);
        recordNames.put(definition, name);
        ObjectNode record = Json.object().put("type", "record").put("name", name);
        ArrayNode fields = record.putArray("fields");
        List<String> fieldNames = Identifiers.ofFields(schema);
        for (Field field : schema.fields()) {
            ObjectNode json = fields.addObject()
                    .put("name", fieldNames.get(field.index()))
                    .set("type", type(field.schema()));
            defaultJson(field.schema())
                    .or(() -> field.schema().isOptional() ? Optional.of(NullNode.getInstance()) : Optional.empty())
                    .ifPresent(value -> json.set("default", value));
            if (!fieldNames.get(field.index()).equals(field.name())) {
                json.put(NAME, field.name());
            }
        }
        addMetadata(schema, record);
        return record;
    }

    /** Inside another record, a name without a namespace would inherit that record's. */
    private String fullName(Schema schema) {
        if (schema.name() == null) {
            return UNNAMED;
        }
        String name = Identifiers.qualified(schema.name());
        return name.contains(".") || usedNames.isEmpty() ? name : NAMESPACE + name;
    }

    private static void addLogicalType(Schema schema, ObjectNode type) {
        switch (Objects.toString(schema.name())) {
            case Date.LOGICAL_NAME -> type.put("logicalType", "date");
            case Time.LOGICAL_NAME -> type.put("logicalType", "time-millis");
            case Timestamp.LOGICAL_NAME -> type.put("logicalType", "timestamp-millis");
            case Decimal.LOGICAL_NAME -> {
                int scale = Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD));
                int precision = Integer.parseInt(
                        schema.parameters().getOrDefault(PRECISION, Integer.toString(DEFAULT_PRECISION)));
                // PostgreSQL also has scales outside of Avro's range. Their parameters still describe them.
                if (scale >= 0 && scale <= precision) {
                    type.put("logicalType", "decimal")
                            .put("precision", precision)
                            .put("scale", scale);
                }
            }
            default -> {}
        }
    }

    private static void addMetadata(Schema schema, ObjectNode type) {
        Optional.ofNullable(schema.doc()).ifPresent(doc -> type.put(DOC, doc));
        Optional.ofNullable(schema.version()).ifPresent(version -> type.put(VERSION, version));
        if (schema.parameters() != null) {
            new TreeMap<>(schema.parameters()).forEach(type.putObject(PARAMETERS)::put);
        }
        Optional.ofNullable(schema.name()).ifPresent(name -> type.put(NAME, name));
    }

    private static Optional<JsonNode> defaultJson(Schema schema) {
        return Optional.ofNullable(schema.defaultValue()).flatMap(value -> json(schema, value));
    }

    /** @return empty for what a default cannot hold: NaN, infinity, and a map with other keys than strings */
    private static Optional<JsonNode> json(Schema schema, Object logical) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (logical == null ? null : LogicalValues.toPrimitive(schema, logical)) {
            case null -> Optional.of(nodes.nullNode());
            case Boolean value -> Optional.of(nodes.booleanNode(value));
            case String value -> Optional.of(nodes.textNode(value));
            case byte[] value -> Optional.of(nodes.textNode(new String(value, StandardCharsets.ISO_8859_1)));
            case Float value -> Float.isFinite(value) ? Optional.of(nodes.numberNode(value)) : Optional.empty();
            case Double value -> Double.isFinite(value) ? Optional.of(nodes.numberNode(value)) : Optional.empty();
            case Number value -> Optional.of(nodes.numberNode(value.longValue()));
            case List<?> items ->
                all(items.stream().map(item -> json(schema.valueSchema(), item)))
                        .map(values -> Json.array().addAll(values));
            case Struct struct ->
                object(
                        Identifiers.ofFields(schema),
                        schema.fields().stream().map(field -> json(field.schema(), struct.get(field.name()))));
            case Map<?, ?> map
            when hasStringKeys(schema) ->
                object(
                        map.keySet().stream().map(Object::toString).toList(),
                        map.values().stream().map(value -> json(schema.valueSchema(), value)));
            default -> Optional.empty();
        };
    }

    private static Optional<JsonNode> object(List<String> names, Stream<Optional<JsonNode>> members) {
        return all(members).map(values -> {
            ObjectNode object = Json.object();
            IntStream.range(0, names.size()).forEach(i -> object.set(names.get(i), values.get(i)));
            return object;
        });
    }

    private static Optional<List<JsonNode>> all(Stream<Optional<JsonNode>> values) {
        List<JsonNode> list = values.map(value -> value.orElse(null)).toList();
        return list.contains(null) ? Optional.empty() : Optional.of(list);
    }
}
