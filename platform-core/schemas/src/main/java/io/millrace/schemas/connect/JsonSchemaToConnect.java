package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.AvroSchemaGenerator.PARAMETERS;
import static io.millrace.schemas.connect.AvroSchemaGenerator.TYPE;
import static io.millrace.schemas.connect.AvroSchemaGenerator.VERSION;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.json.JsonSchema;
import io.millrace.schemas.json.Subschema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;

/** Decodes the data of one JSON Schema to Connect values. A value without a fixed type becomes JSON text. */
final class JsonSchemaToConnect implements RecordDecoder {

    private final Expansion expansion = new Expansion();
    private final JsonSchema source;
    private final boolean validates;
    private final Schema connect;

    /** @throws DataException if the schema is recursive, which a Connect schema cannot be */
    JsonSchemaToConnect(JsonSchema source, ConverterSettings settings) {
        this.source = source;
        this.validates = settings.validatesJson();
        this.connect = translate(source.root(), "the value").build();
    }

    @Override
    public SchemaAndValue decode(ByteBuffer payload) {
        JsonNode json = source.decode(payload, JsonStyle.STANDARD);
        if (validates) {
            source.validate(json);
        }
        return new SchemaAndValue(connect, JsonValueReader.LENIENT.read(connect, json, "the value"));
    }

    private SchemaBuilder translate(Subschema schema, String name) {
        return expansion.of(schema, name, () -> {
            SchemaBuilder builder = structure(schema, name);
            JsonValueReader.setDefault(builder, schema.get("default"));
            return builder;
        });
    }

    private SchemaBuilder structure(Subschema schema, String name) {
        List<Subschema> parts = parts(schema, name);
        List<Subschema> branches = parts.stream()
                .flatMap(part -> Stream.concat(part.children("oneOf").stream(), part.children("anyOf").stream()))
                .toList();
        List<String> types = parts.stream()
                .map(JsonSchemaToConnect::types)
                .filter(named -> !named.isEmpty())
                .findFirst()
                .orElse(List.of());
        // Branches that declare nothing, such as alternative lists of required properties, only constrain the type.
        if (!branches.isEmpty() && types.isEmpty()) {
            return union(branches, name);
        }
        List<String> present =
                types.stream().filter(type -> !type.equals("null")).toList();
        boolean hasFixedType = present.size() == 1
                && branches.stream().noneMatch(branch -> branch.has("properties") || branch.has("$ref"));
        SchemaBuilder builder = hasFixedType ? ofType(present.getFirst(), parts, name) : any();
        return types.contains("null") ? builder.optional() : builder;
    }

    /** Returns the schema and all that apply to the same value through {@code $ref} and {@code allOf}. */
    private List<Subschema> parts(Subschema schema, String name) {
        List<Subschema> parts = new ArrayList<>(List.of(schema));
        Stream.concat(schema.reference().stream(), schema.children("allOf").stream())
                .forEach(part -> parts.addAll(expansion.of(List.of(part), name, () -> parts(part, name))));
        return parts;
    }

    private static List<String> types(Subschema schema) {
        JsonNode type = schema.get("type");
        if (!type.isMissingNode()) {
            return (type.isArray() ? type.valueStream() : Stream.of(type))
                    .map(JsonNode::asText)
                    .toList();
        }
        if (schema.has("properties")) {
            return List.of("object");
        }
        boolean isText = schema.literals()
                .filter(values -> values.stream().allMatch(JsonNode::isTextual))
                .isPresent();
        return isText ? List.of("string") : List.of();
    }

    private SchemaBuilder union(List<Subschema> branches, String name) {
        List<Subschema> present = branches.stream()
                .filter(branch -> !types(branch).equals(List.of("null")))
                .toList();
        boolean isNullable = present.size() < branches.size();
        if (present.size() == 1) {
            SchemaBuilder only = translate(present.getFirst(), name);
            return isNullable ? only.optional() : only;
        }
        SchemaBuilder union = SchemaBuilder.struct().name(JsonValueReader.UNION);
        for (Subschema branch : present) {
            SchemaBuilder type = expansion.of(branch, name, () -> structure(branch, name));
            isNullable |= type.isOptional();
            union.field("field_" + union.fields().size(), type.optional().build());
        }
        return isNullable ? union.optional() : union;
    }

    private static SchemaBuilder any() {
        return SchemaBuilder.string().name(JsonValueReader.ANY).optional();
    }

    private SchemaBuilder ofType(String type, List<Subschema> parts, String name) {
        String connectType = keyword(parts, TYPE).asText();
        SchemaBuilder builder = switch (connectType.isEmpty() || connectType.equals("map") ? type : connectType) {
            case "boolean" -> SchemaBuilder.bool();
            case "int8" -> SchemaBuilder.int8();
            case "int16" -> SchemaBuilder.int16();
            case "int32" -> SchemaBuilder.int32();
            case "int64", "integer" -> SchemaBuilder.int64();
            case "float32" -> SchemaBuilder.float32();
            case "float64", "number" -> SchemaBuilder.float64();
            case "bytes" -> SchemaBuilder.bytes();
            case "string" -> SchemaBuilder.string();
            case "array" -> array(parts, connectType.equals("map"), name);
            case "object" -> object(parts, name);
            default -> any();
        };
        return builder.name() == null ? withMetadata(builder, parts) : builder;
    }

    private SchemaBuilder array(List<Subschema> parts, boolean isMap, String name) {
        Optional<Subschema> items =
                child(parts, "items").filter(_ -> keyword(parts, "prefixItems").isMissingNode());
        if (isMap && items.isPresent()) {
            JsonNode entry = items.get().get("properties");
            return SchemaBuilder.map(
                    translate(items.get().at(entry.path("key")), name).build(),
                    translate(items.get().at(entry.path("value")), name).build());
        }
        return SchemaBuilder.array(items.map(item -> translate(item, name))
                .orElseGet(JsonSchemaToConnect::any)
                .build());
    }

    private SchemaBuilder object(List<Subschema> parts, String name) {
        if (keyword(parts, "properties").isMissingNode()) {
            SchemaBuilder values = child(parts, "additionalProperties")
                    .filter(_ -> keyword(parts, "patternProperties").isMissingNode())
                    .map(value -> translate(value, name))
                    .orElseGet(JsonSchemaToConnect::any);
            return SchemaBuilder.map(Schema.STRING_SCHEMA, values.build());
        }
        Map<String, Subschema> properties = new LinkedHashMap<>();
        parts.forEach(part ->
                part.get("properties").forEachEntry((field, json) -> properties.putIfAbsent(field, part.at(json))));
        Set<String> required = parts.stream()
                .flatMap(part -> part.get("required").valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
        SchemaBuilder struct = SchemaBuilder.struct();
        properties.entrySet().stream()
                .sorted(Comparator.comparingInt(property ->
                        property.getValue().get(ConnectToJsonSchema.INDEX).asInt(Integer.MAX_VALUE)))
                .forEach(property -> {
                    SchemaBuilder type = translate(property.getValue(), "property " + property.getKey());
                    boolean hasValue = required.contains(property.getKey()) || type.defaultValue() != null;
                    struct.field(property.getKey(), (hasValue ? type : type.optional()).build());
                });
        return struct;
    }

    private static SchemaBuilder withMetadata(SchemaBuilder builder, List<Subschema> parts) {
        builder.name(keyword(parts, "title").textValue())
                .doc(keyword(parts, "description").textValue());
        if (keyword(parts, VERSION).isInt()) {
            builder.version(keyword(parts, VERSION).intValue());
        }
        keyword(parts, PARAMETERS).forEachEntry((name, value) -> builder.parameter(name, value.asText()));
        parts.stream()
                .flatMap(part -> part.literals().stream())
                .findFirst()
                .ifPresent(values -> builder.parameter(
                        JsonValueReader.LITERALS, Json.array().addAll(values).toString()));
        return builder;
    }

    /** Returns the first value of the keyword; a missing node if no part has it. */
    private static JsonNode keyword(List<Subschema> parts, String keyword) {
        return parts.stream()
                .filter(part -> part.has(keyword))
                .findFirst()
                .orElse(parts.getFirst())
                .get(keyword);
    }

    private static Optional<Subschema> child(List<Subschema> parts, String keyword) {
        return parts.stream()
                .filter(part -> part.get(keyword).isObject())
                .findFirst()
                .map(part -> part.child(keyword));
    }
}
