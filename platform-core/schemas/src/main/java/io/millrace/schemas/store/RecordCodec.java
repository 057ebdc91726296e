package io.millrace.schemas.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.Config;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.KeyId;
import io.millrace.schemas.registry.Mode;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SubjectVersion;
import java.util.ArrayList;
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

    /** The subject of the NOOP record that holds a context's highest id. Other registries skip NOOP records. */
    private static final String HIGHEST_ID = "millrace.highest.id";

    private static final Set<String> KEY_TYPES = Set.of("SCHEMA", "CONFIG", "MODE", "DELETE_SUBJECT", "NOOP");
    /** The member {@code type} of the keys in the topic of a DEK registry, and of the NOOP records that hold such keys. */
    private static final Set<String> ENCRYPTION_KEY_TYPES = Set.of("KEK", "DEK");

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
        boolean isEncryptionKey = ENCRYPTION_KEY_TYPES.contains(key.path("type").asText());
        String type = isEncryptionKey ? "KEY" : key.path("keytype").asText();
        if (!isEncryptionKey && !KEY_TYPES.contains(type)) {
            return Optional.empty();
        }
        JsonNode value = valueBytes == null ? null : Json.parse(valueBytes);
        Change change = switch (type) {
            case "SCHEMA" ->
                value == null
                        ? new Change.RemoveVersion(
                                subject, key.required("version").asInt())
                        : new Change.PutVersion(SubjectVersion.fromJson(value));
            case "CONFIG" -> new Change.PutConfig(subject, value == null ? null : Config.fromJson(value));
            case "KEY" -> new Change.PutKey(KeyId.fromJson(key), value == null ? null : value.toString());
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
                QualifiedSubject.parse(subject).name().equals(HIGHEST_ID) && value != null
                        ? new Change.PutHighestId(
                                QualifiedSubject.parse(subject).context(),
                                value.required("id").asInt())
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

    List<Entry> encode(Change change) {
        String key = key(change).toString();
        List<Entry> entries = new ArrayList<>();
        if (change instanceof Change.PutVersion(SubjectVersion version)
                && !version.context().isEmpty()) {
            entries.add(contextEntry(version.context()));
        }
        otherSpellings
                .getOrDefault(key, Set.of())
                .forEach(spelling -> entries.add(new Entry(spelling.getBytes(UTF_8), null)));
        ObjectNode value = value(change);
        entries.add(new Entry(key.getBytes(UTF_8), value == null ? null : Json.bytes(value)));
        return entries;
    }

    /** Confluent's registry finds only the contexts that have this record. */
    private static Entry contextEntry(String context) {
        ObjectNode value = Json.object().put("tenant", "default").put("context", QualifiedSubject.contextName(context));
        ObjectNode key = Json.object().put("keytype", "CONTEXT").setAll(value);
        return new Entry(Json.bytes(key.put("magic", 0)), Json.bytes(value));
    }

    private static ObjectNode key(Change change) {
        return switch (change) {
            case Change.PutVersion(SubjectVersion version) -> versionKey(version.subject(), version.version());
            case Change.RemoveVersion(String subject, int version) -> versionKey(subject, version);
            case Change.PutConfig(String scope, Config _) -> key("CONFIG", scope);
            case Change.PutMode(String scope, Mode _) -> key("MODE", scope);
            case Change.DeleteSubject(String subject, int _) -> key("DELETE_SUBJECT", subject);
            case Change.PutHighestId(String context, int _) -> key("NOOP", context + HIGHEST_ID);
            case Change.PutKey(KeyId id, String _) ->
                Json.object()
                        .put("keytype", "NOOP")
                        .put("magic", 0)
                        .put("type", id.isKek() ? "KEK" : "DEK")
                        .setAll(id.toJson());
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
            case Change.PutConfig(String _, Config config) -> config == null ? null : config.toJson();
            case Change.PutMode(String _, Mode mode) ->
                mode == null ? null : Json.object().put("mode", mode.name());
            case Change.DeleteSubject(String subject, int version) ->
                Json.object().put("subject", subject).put("version", version);
            case Change.PutHighestId(String _, int id) -> Json.object().put("id", id);
            case Change.PutKey(KeyId _, String json) -> json == null ? null : (ObjectNode) Json.parse(json);
        };
    }

    private static ObjectNode value(SubjectVersion version) {
        return version.toJson().put("deleted", version.deleted());
    }
}
