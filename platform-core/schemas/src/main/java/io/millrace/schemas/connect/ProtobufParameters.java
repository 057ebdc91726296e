package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.AvroSchemaGenerator.DOC;
import static io.millrace.schemas.connect.AvroSchemaGenerator.NAME;
import static io.millrace.schemas.connect.AvroSchemaGenerator.TYPE;
import static io.millrace.schemas.connect.AvroSchemaGenerator.VERSION;

import io.millrace.schemas.format.Json;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/** What Protobuf cannot express of a Connect schema, as the {@code params} of Confluent's {@code Meta} options. */
final class ProtobufParameters {

    /** A field's name, if it is no valid identifier. */
    static final String FIELD = "connect.field";
    /** The role of a generated message, which is one of the next four. */
    static final String MESSAGE = "connect.message";

    static final String STRUCT = "struct";
    static final String DECIMAL = "decimal";
    static final String MAP_ENTRY = "entry";
    /** Its only field holds a value that cannot stand where the message does, such as null in an array. */
    static final String WRAPPER = "wrapper";

    /** Precedes the names that describe a repeated field's array or map, and not its elements. */
    private static final String CONTAINER = "connect.container.";

    private static final String DEFAULT = "connect.default";
    private static final Set<String> RESERVED = Set.of(FIELD, MESSAGE, DEFAULT, DOC, NAME, TYPE, VERSION);

    private ProtobufParameters() {}

    static SortedMap<String, String> of(Schema schema) {
        SortedMap<String, String> parameters = new TreeMap<>();
        Optional.ofNullable(schema.parameters()).ifPresent(parameters::putAll);
        if (schema.type() == Schema.Type.INT8 || schema.type() == Schema.Type.INT16) {
            parameters.put(TYPE, schema.type().getName());
        }
        Optional.ofNullable(schema.name()).ifPresent(name -> parameters.put(NAME, name));
        Optional.ofNullable(schema.doc()).ifPresent(doc -> parameters.put(DOC, doc));
        Optional.ofNullable(schema.version()).ifPresent(version -> parameters.put(VERSION, version.toString()));
        new JsonValueWriter(true, false)
                .defaultValue(schema)
                .ifPresent(value -> parameters.put(DEFAULT, value.toString()));
        return parameters;
    }

    static SortedMap<String, String> ofContainer(Schema schema) {
        SortedMap<String, String> parameters = new TreeMap<>();
        of(schema).forEach((name, value) -> parameters.put(CONTAINER + name, value));
        return parameters;
    }

    /** @param impliedName the name of a schema that no converter wrote; null for none */
    static void apply(Map<String, String> parameters, SchemaBuilder schema, String impliedName) {
        schema.name(parameters.getOrDefault(NAME, impliedName)).doc(parameters.get(DOC));
        if (parameters.getOrDefault(VERSION, "").matches("\\d{1,9}")) {
            schema.version(Integer.valueOf(parameters.get(VERSION)));
        }
        parameters.forEach((name, value) -> {
            if (!RESERVED.contains(name) && !name.startsWith(CONTAINER)) {
                schema.parameter(name, value);
            }
        });
        if (parameters.containsKey(DEFAULT)) {
            JsonValueReader.setDefault(schema, Json.parse(parameters.get(DEFAULT)));
        }
    }

    static void applyToContainer(Map<String, String> parameters, SchemaBuilder schema) {
        Map<String, String> own = new TreeMap<>();
        parameters.forEach((name, value) -> {
            if (name.startsWith(CONTAINER)) {
                own.put(name.substring(CONTAINER.length()), value);
            }
        });
        apply(own, schema, null);
    }
}
