package io.millrace.schemas.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** An unparsed schema. Equal sources have the same id in all subjects of a context. */
public record SchemaSource(SchemaType type, String text, List<Reference> references, Contract contract) {

    public SchemaSource(SchemaType type, String text, List<Reference> references) {
        this(type, text, references, Contract.NONE);
    }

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
                references,
                Contract.fromJson(json));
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
        json.setAll(contract.toJson());
        return json.put("schema", text);
    }

    /** Returns the MD5 hash by which Confluent's clients identify a schema in all contexts and registries. */
    UUID guid() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
        digest.update(text.getBytes(UTF_8));
        for (Reference reference : references) {
            digest.update((reference.name() + reference.subject()).getBytes(UTF_8));
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, reference.version()));
        }
        contract.addTo(digest);
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new UUID(hash.getLong(), hash.getLong());
    }

    /** Qualifies the references as seen from a subject. Only such a source can be parsed. */
    public SchemaSource resolvedIn(String subject) {
        return withReferences(references.stream()
                .map(reference -> new Reference(
                        reference.name(), QualifiedSubject.resolve(subject, reference.subject()), reference.version()))
                .toList());
    }

    SchemaSource withText(String newText) {
        return new SchemaSource(type, newText, references, contract);
    }

    SchemaSource withReferences(List<Reference> newReferences) {
        return new SchemaSource(type, text, newReferences, contract);
    }

    SchemaSource withContract(Contract newContract) {
        return new SchemaSource(type, text, references, newContract);
    }
}
