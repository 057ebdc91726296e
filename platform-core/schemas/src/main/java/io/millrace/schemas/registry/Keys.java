package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The encryption keys of field and payload encryption. The registry never sees a key in plain text: it keeps where a
 * KEK is in a key management service (KMS), and each DEK as encrypted by that KEK.
 *
 * @param own has the keys that were created or imported here
 * @param takenOver has the keys in the topic of another registry
 */
public record Keys(RegistryState own, RegistryState takenOver) {

    public static final String MATERIAL = "encryptedKeyMaterial";

    public static Keys of(RegistryState own) {
        return new Keys(own, new RegistryState());
    }

    /** Returns the key even if it is soft-deleted. */
    private Optional<ObjectNode> find(KeyId id) {
        return Optional.ofNullable(own.keys().getOrDefault(id, takenOver.keys().get(id)))
                .map(json -> (ObjectNode) Json.parse(json));
    }

    private boolean isListed(KeyId id, boolean includeDeleted) {
        return find(id).filter(key -> includeDeleted || !key.path("deleted").asBoolean())
                .isPresent();
    }

    /** @throws RegistryException if there is no such key */
    public ObjectNode require(KeyId id, boolean includeDeleted) {
        if (!isListed(id, includeDeleted)) {
            throw new RegistryException(ErrorCode.KEY_NOT_FOUND, id + " does not exist");
        }
        ObjectNode key = find(id).orElseThrow().remove(List.of("type", "offset"));
        // Clients compute a DEK's age from this. One of unknown age is rotated.
        return key.put("ts", key.path("ts").asLong());
    }

    /** Returns the selected keys in order. */
    public Stream<KeyId> list(Predicate<KeyId> selection, boolean includeDeleted) {
        return Stream.concat(own.keys().keySet().stream(), takenOver.keys().keySet().stream())
                .filter(selection)
                .distinct()
                .sorted()
                .filter(id -> isListed(id, includeDeleted));
    }

    /** @throws RegistryException if the key exists, or is a DEK without its KEK */
    public Decision<ObjectNode> create(ObjectNode key) {
        KeyId id = KeyId.fromJson(key);
        if (!id.isKek()) {
            QualifiedSubject.parse(id.subject()).checkSubject();
            require(KeyId.ofKek(id.kek()), false);
        }
        Optional<ObjectNode> existing = find(id);
        if (existing.isEmpty()) {
            return Decision.of(key, new Change.PutKey(id, key.toString()));
        }
        // An equal key has the same timestamp, so it is from an earlier attempt of this request.
        if (!existing.get().toString().equals(key.toString())) {
            throw new RegistryException(ErrorCode.KEY_EXISTS, id + " already exists");
        }
        return Decision.of(key);
    }

    /** @throws RegistryException if a different key has its id, because records may depend on that one */
    Change copy(JsonNode key) {
        KeyId id = KeyId.fromJson(key);
        List<String> identity = id.isKek() ? List.of("kmsType", "kmsKeyId") : List.of(MATERIAL);
        for (String member : identity) {
            if (!key.path(member).isTextual()) {
                throw new RegistryException(ErrorCode.INVALID_KEY, "it has no " + member);
            }
            if (find(id).filter(existing -> !existing.path(member).equals(key.get(member)))
                    .isPresent()) {
                throw new RegistryException(ErrorCode.KEY_EXISTS, "it already exists with another " + member);
            }
        }
        // A registry with access to the KMS also returns the DEK in plain text, which must not be stored.
        return new Change.PutKey(
                id, key.<ObjectNode>deepCopy().without("keyMaterial").toString());
    }
}
