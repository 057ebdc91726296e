package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.schemas.format.Json;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * One version of a subject.
 *
 * @param deleted whether it is soft-deleted: hidden from its subject, but still readable by id
 * @param extensions members that another registry stored and this one only passes on, such as {@code ts}
 */
public record SubjectVersion(
        String subject, int version, int id, SchemaSource source, boolean deleted, Map<String, JsonNode> extensions) {

    /** The member in which Confluent's layout keeps a GUID that is not the hash of the stored schema. */
    public static final String MD5 = "md5";

    private static final Set<String> MEMBERS = Set.of(
            "subject", "version", "id", "schemaType", "references", "metadata", "ruleSet", "schema", "deleted", "guid");

    /** @throws IllegalArgumentException if a member is missing or malformed */
    public static SubjectVersion fromJson(JsonNode json) {
        Map<String, JsonNode> extensions = new HashMap<>();
        json.forEachEntry(extensions::put);
        extensions.keySet().removeAll(MEMBERS);
        SubjectVersion version = new SubjectVersion(
                json.required("subject").asText(),
                integer(json, "version"),
                integer(json, "id"),
                SchemaSource.fromJson(json),
                json.path("deleted").asBoolean(),
                Map.copyOf(extensions));
        return json.hasNonNull("guid")
                ? version.withGuid(UUID.fromString(json.get("guid").asText()))
                : version;
    }

    private static int integer(JsonNode json, String member) {
        if (!json.path(member).isInt()) {
            throw new IllegalArgumentException("its " + member + " is not an integer");
        }
        return json.get(member).intValue();
    }

    public String context() {
        return QualifiedSubject.parse(subject).context();
    }

    public SchemaSource resolvedSource() {
        return source.resolvedIn(subject);
    }

    public UUID guid() {
        String stored = extensions.containsKey(MD5) ? extensions.get(MD5).asText() : "";
        if (!stored.matches("[A-Za-z0-9+/]{22}==")) {
            return source.guid();
        }
        ByteBuffer hash = ByteBuffer.wrap(Base64.getDecoder().decode(stored));
        return new UUID(hash.getLong(), hash.getLong());
    }

    SubjectVersion withGuid(UUID guid) {
        if (guid.equals(guid())) {
            return this;
        }
        ByteBuffer hash =
                ByteBuffer.allocate(16).putLong(guid.getMostSignificantBits()).putLong(guid.getLeastSignificantBits());
        Map<String, JsonNode> members = new HashMap<>(extensions);
        members.put(MD5, TextNode.valueOf(Base64.getEncoder().encodeToString(hash.array())));
        return new SubjectVersion(subject, version, id, source, deleted, Map.copyOf(members));
    }

    SubjectVersion withSource(SchemaSource newSource) {
        return new SubjectVersion(subject, version, id, newSource, deleted, extensions);
    }

    /** Returns the members that the REST API and the log share. */
    public ObjectNode toJson() {
        ObjectNode json =
                Json.object().put("subject", subject).put("version", version).put("id", id);
        json.setAll(source.toJson());
        return json.setAll(extensions);
    }

    SubjectVersion softDeleted() {
        return new SubjectVersion(subject, version, id, source, true, extensions);
    }
}
