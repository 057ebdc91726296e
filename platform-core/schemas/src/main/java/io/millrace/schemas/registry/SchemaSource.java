package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An unparsed schema. Equal sources have the same id in all subjects. */
public record SchemaSource(SchemaType type, String text, List<Reference> references) {

    public SchemaSource {
        references = List.copyOf(references);
    }

    /** @throws RegistryException if no type has this name */
    public static SchemaType type(String name) {
        return Stream.of(SchemaType.values())
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.INVALID_SCHEMA,
                        "schemaType " + name + " is not supported; use AVRO, PROTOBUF or JSON"));
    }

    /**
     * The inverse of {@link #toJson}.
     *
     * @throws IllegalArgumentException if a member is missing or the type is unknown
     */
    public static SchemaSource fromJson(JsonNode json) {
        List<Reference> references = new ArrayList<>();
        for (JsonNode reference : json.path("references")) {
            references.add(new Reference(
                    reference.required("name").asText(),
                    reference.required("subject").asText(),
                    reference.required("version").asInt()));
        }
        return new SchemaSource(
                SchemaType.valueOf(json.path("schemaType").asText("AVRO")),
                json.required("schema").asText(),
                references);
    }

    /** Returns the members that the REST API and the log share. Avro, the default type, is not named. */
    public ObjectNode toJson() {
        ObjectNode json = Json.object();
        if (type != SchemaType.AVRO) {
            json.put("schemaType", type.name());
        }
        references.forEach(reference -> json.withArray("references")
                .addObject()
                .put("name", reference.name())
                .put("subject", reference.subject())
                .put("version", reference.version()));
        return json.put("schema", text);
    }

    SchemaSource withText(String newText) {
        return new SchemaSource(type, newText, references);
    }
}
