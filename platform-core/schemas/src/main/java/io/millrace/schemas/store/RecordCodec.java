package io.millrace.schemas.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.CompatibilityLevel;
import io.millrace.schemas.registry.Config;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.Mode;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.registry.SubjectVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Translates between changes and the records of {@code _schemas} in Confluent's layout. Thread-safe. */
final class RecordCodec {

    /** @param value null for a tombstone */
    record Entry(byte[] key, byte[] value) {}

    /** A record without effect. */
    static final Entry NOOP = new Entry("{\"keytype\":\"NOOP\",\"magic\":0}".getBytes(UTF_8), null);

    /** The subject of the NOOP record that holds the highest id. Other registries skip NOOP records. */
    private static final String HIGHEST_ID = "millrace.highest.id";

    private static final Set<String> KEY_TYPES = Set.of("SCHEMA", "CONFIG", "MODE", "DELETE_SUBJECT", "NOOP");
    private static final Set<String> VERSION_MEMBERS =
            Set.of("subject", "version", "id", "schemaType", "references", "schema", "deleted");

    /**
     * The keys that another registry wrote with different bytes, by the key that this one writes. Compaction compares
     * bytes, so those records need tombstones of their own.
     */
    private final Map<String, Set<String>> otherSpellings = new ConcurrentHashMap<>();

    /** Why the latest record of a key cannot be read, by that key. */
    private final Map<String, String> unreadable = new ConcurrentHashMap<>();

    /**
     * @return empty for a record of a feature that this registry does not have
     * @throws IllegalArgumentException if the record is malformed
     */
    Optional<Change> decode(byte[] keyBytes, byte[] valueBytes) {
        JsonNode key = Json.parse(Objects.requireNonNullElse(keyBytes, new byte[0]));
        String spelling = new String(keyBytes, UTF_8);
        try {
            Optional<Change> change = decode(key, spelling, valueBytes);
            unreadable.remove(spelling);
            return change;
        } catch (IllegalArgumentException e) {
            if (valueBytes == null) {
                unreadable.remove(spelling);
            } else {
                unreadable.put(spelling, String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    /** @throws RegistryException if a record was skipped, because it may hold an id or a rule that a write must respect */
    void requireReadable() {
        unreadable.forEach((key, reason) -> {
            throw new RegistryException(
                    ErrorCode.STORE_FAILED,
                    "the registry is read-only, because the record with the key " + key
                            + " in its topic cannot be read: " + reason
                            + "; produce a corrected record or a tombstone with that key");
        });
    }

    void forgetUnreadableRecords() {
        unreadable.clear();
    }

    private Optional<Change> decode(JsonNode key, String spelling, byte[] valueBytes) {
        String subject = key.path("subject").asText(RegistryState.GLOBAL);
        String type = key.path("keytype").asText();
        if (Registrar.hasContext(subject) || !KEY_TYPES.contains(type)) {
            return Optional.empty();
        }
        JsonNode value = valueBytes == null ? null : Json.parse(valueBytes);
        Change change = switch (type) {
            case "SCHEMA" ->
                value == null
                        ? new Change.RemoveVersion(
                                subject, key.required("version").asInt())
                        : new Change.PutVersion(version(value));
            case "CONFIG" -> new Change.PutConfig(subject, value == null ? null : config(value));
            case "MODE" ->
                new Change.PutMode(
                        subject,
                        value == null ? null : Mode.valueOf(value.path("mode").asText()));
            case "DELETE_SUBJECT" ->
                value == null
                        ? null
                        : new Change.DeleteSubject(
                                subject, value.required("version").asInt());
            default ->
                subject.equals(HIGHEST_ID) && value != null
                        ? new Change.PutHighestId(value.required("id").asInt())
                        : null;
        };
        if (change != null && value != null) {
            String ownSpelling = key(change).toString();
            if (!spelling.equals(ownSpelling)) {
                otherSpellings
                        .computeIfAbsent(ownSpelling, _ -> ConcurrentHashMap.newKeySet())
                        .add(spelling);
            }
        }
        return Optional.ofNullable(change);
    }

    private static SubjectVersion version(JsonNode value) {
        SchemaSource source = SchemaSource.fromJson(value);
        Map<String, JsonNode> extensions = new HashMap<>();
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            if (!VERSION_MEMBERS.contains(member.getKey())) {
                extensions.put(member.getKey(), member.getValue());
            }
        }
        return new SubjectVersion(
                value.required("subject").asText(),
                integer(value, "version"),
                integer(value, "id"),
                source,
                value.path("deleted").asBoolean(),
                Map.copyOf(extensions));
    }

    private static int integer(JsonNode value, String member) {
        if (!value.path(member).isInt()) {
            throw new IllegalArgumentException("its " + member + " is not an integer");
        }
        return value.get(member).intValue();
    }

    private static Config config(JsonNode value) {
        return new Config(
                value.hasNonNull("compatibilityLevel")
                        ? CompatibilityLevel.valueOf(
                                value.get("compatibilityLevel").asText())
                        : null,
                value.hasNonNull("normalize") ? value.get("normalize").asBoolean() : null);
    }

    List<Entry> encode(Change change) {
        String key = key(change).toString();
        List<Entry> entries = new ArrayList<>();
        otherSpellings
                .getOrDefault(key, Set.of())
                .forEach(spelling -> entries.add(new Entry(spelling.getBytes(UTF_8), null)));
        ObjectNode value = value(change);
        entries.add(new Entry(key.getBytes(UTF_8), value == null ? null : Json.bytes(value)));
        return entries;
    }

    private static ObjectNode key(Change change) {
        return switch (change) {
            case Change.PutVersion(SubjectVersion version) -> versionKey(version.subject(), version.version());
            case Change.RemoveVersion(String subject, int version) -> versionKey(subject, version);
            case Change.PutConfig(String scope, Config _) -> key("CONFIG", scope);
            case Change.PutMode(String scope, Mode _) -> key("MODE", scope);
            case Change.DeleteSubject(String subject, int _) -> key("DELETE_SUBJECT", subject);
            case Change.PutHighestId _ -> key("NOOP", HIGHEST_ID);
        };
    }

    private static ObjectNode versionKey(String subject, int version) {
        return Json.object()
                .put("keytype", "SCHEMA")
                .put("subject", subject)
                .put("version", version)
                .put("magic", 1);
    }

    private static ObjectNode key(String type, String scope) {
        return Json.object()
                .put("keytype", type)
                .put("subject", scope.equals(RegistryState.GLOBAL) ? null : scope)
                .put("magic", 0);
    }

    private static ObjectNode value(Change change) {
        return switch (change) {
            case Change.PutVersion(SubjectVersion version) -> value(version);
            case Change.RemoveVersion _ -> null;
            case Change.PutConfig(String _, Config config) ->
                config == null ? null : config.toJson("compatibilityLevel");
            case Change.PutMode(String _, Mode mode) ->
                mode == null ? null : Json.object().put("mode", mode.name());
            case Change.DeleteSubject(String subject, int version) ->
                Json.object().put("subject", subject).put("version", version);
            case Change.PutHighestId(int id) -> Json.object().put("id", id);
        };
    }

    private static ObjectNode value(SubjectVersion version) {
        return version.toJson().put("deleted", version.deleted());
    }
}
