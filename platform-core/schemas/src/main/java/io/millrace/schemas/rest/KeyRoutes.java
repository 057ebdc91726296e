package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.KeyId;
import io.millrace.schemas.registry.Keys;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.store.KeyStore;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * {@code /dek-registry}, as far as serializers need it that reach the KMS themselves. A DEK follows the ACLs of its
 * subject, and a KEK those of a subject with its name.
 */
final class KeyRoutes {

    private static final String KEKS = "/dek-registry/v1/keks";

    private final KeyStore store;

    KeyRoutes(KeyStore store) {
        this.store = store;
    }

    static void addTo(RestApi.Rows<KeyRoutes> routes) {
        routes.on("GET " + KEKS, KeyRoutes::keks)
                .on("POST " + KEKS, KeyRoutes::createKek)
                .on("GET " + KEKS + "/*", KeyRoutes::kek)
                .on("GET " + KEKS + "/*/deks", KeyRoutes::subjects)
                .on("POST " + KEKS + "/*/deks", KeyRoutes::createDek)
                .on("GET " + KEKS + "/*/deks/*", (self, request) -> self.dek(request, () -> 1))
                .on("POST " + KEKS + "/*/deks/*", KeyRoutes::createDek)
                .on("GET " + KEKS + "/*/deks/*/versions", KeyRoutes::versions)
                .on("GET " + KEKS + "/*/deks/*/versions/*", (self, request) -> self.dek(request, request::version));
    }

    private JsonNode keks(Request request) {
        List<String> prefixes = request.call().query().getOrDefault("subjectPrefix", List.of());
        return store.read(keys -> request.page(keys.list(
                        id -> prefixes.isEmpty()
                                ? id.isKek()
                                : !id.isKek() && prefixes.stream().anyMatch(id.subject()::startsWith),
                        request.flag("deleted"))
                .map(KeyId::kek)
                .distinct()
                .filter(name -> request.permissions().mayRead(name) || mayReadADek(keys, name, request))
                .map(TextNode::valueOf)));
    }

    private JsonNode kek(Request request) {
        String name = request.variables().getFirst();
        return store.read(keys -> {
            if (!mayReadADek(keys, name, request)) {
                request.permissions().require(Operation.DESCRIBE, name);
            }
            return keys.require(KeyId.ofKek(name), request.flag("deleted"));
        });
    }

    /** Whoever may read a DEK needs its KEK to decrypt it. */
    private static boolean mayReadADek(Keys keys, String kek, Request request) {
        return deks(keys, kek, true).anyMatch(id -> request.permissions().mayRead(id.subject()));
    }

    private static Stream<KeyId> deks(Keys keys, String kek, boolean includeDeleted) {
        return keys.list(id -> !id.isKek() && id.kek().equals(kek), includeDeleted);
    }

    private JsonNode subjects(Request request) {
        String kek = request.variables().getFirst();
        return store.read(keys -> request.page(deks(keys, kek, request.flag("deleted"))
                .map(KeyId::subject)
                .distinct()
                .filter(request.permissions()::mayRead)
                .map(TextNode::valueOf)));
    }

    private JsonNode versions(Request request) {
        return store.read(keys ->
                request.page(versions(keys, dekId(keys, request), request).map(IntNode::valueOf)));
    }

    private static Stream<Integer> versions(Keys keys, KeyId dek, Request request) {
        return keys.list(id -> id.withVersion(dek.version()).equals(dek), request.flag("deleted"))
                .map(KeyId::version);
    }

    private JsonNode dek(Request request, IntSupplier requestedVersion) {
        return store.read(keys -> {
            KeyId id = dekId(keys, request);
            int version = requestedVersion.getAsInt();
            int number = version == RegistryState.LATEST
                    ? versions(keys, id, request).reduce(1, Math::max)
                    : version;
            return keys.require(id.withVersion(number), request.flag("deleted"));
        });
    }

    /** Returns the path's first DEK, after checking that the caller may read it. */
    private static KeyId dekId(Keys keys, Request request) {
        return new KeyId(
                request.variables().getFirst(),
                subject(keys, request, request.variables().get(1), Operation.DESCRIBE),
                algorithm(request.call().parameter("algorithm").orElse(KeyId.DEFAULT_ALGORITHM)),
                1);
    }

    private static String subject(Keys keys, Request request, String name, Operation operation) {
        request.permissions().require(operation, name);
        String subject = keys.own()
                .alias(name, "aliasForDeks")
                .orElseGet(() -> keys.own().target(name));
        request.permissions().require(operation, subject);
        return subject;
    }

    private static String algorithm(String name) {
        if (!KeyId.ALGORITHMS.contains(name)) {
            throw invalid("the algorithm must be one of " + KeyId.ALGORITHMS + ", not " + name);
        }
        return name;
    }

    private JsonNode createKek(Request request) {
        JsonNode body = request.body("name", "kmsType", "kmsKeyId", "kmsProps", "doc", "shared", "deleted");
        String name = text(body, "name");
        request.permissions().require(Operation.WRITE, name);
        if (!name.matches("[\\p{L}_][\\p{L}\\p{Nd}_.-]{0,255}")) {
            throw invalid("the name of a KEK must have only letters, digits, _, . and -, not '" + name + "'");
        }
        if (body.path("shared").asBoolean()) {
            throw invalid(
                    "shared=true is not supported, because this registry does not contact a KMS; give the clients access to it");
        }
        ObjectNode kek = Json.object()
                .put("name", name)
                .put("kmsType", text(body, "kmsType"))
                .put("kmsKeyId", text(body, "kmsKeyId"))
                .put("shared", false);
        body.path("kmsProps")
                .forEachEntry(
                        (property, value) -> kek.withObjectProperty("kmsProps").put(property, value.asText()));
        if (body.hasNonNull("doc")) {
            kek.put("doc", body.get("doc").asText());
        }
        ObjectNode state = initialState(body);
        return store.write(keys -> keys.create(kek.setAll(state)));
    }

    private JsonNode createDek(Request request) {
        JsonNode body = request.body("subject", "version", "algorithm", Keys.MATERIAL, "deleted");
        if (request.flag("rewrap") || !body.hasNonNull(Keys.MATERIAL)) {
            throw invalid("this registry does not contact a KMS, so a DEK needs " + Keys.MATERIAL
                    + ", and rewrap=true and shared KEKs are not supported");
        }
        String name = request.variables().size() > 1 ? request.variables().get(1) : text(body, "subject");
        String algorithm = algorithm(body.path("algorithm").asText(KeyId.DEFAULT_ALGORITHM));
        int version = Math.max(1, Request.optionalNumber(body, "version"));
        ObjectNode state = initialState(body).put(Keys.MATERIAL, text(body, Keys.MATERIAL));
        return store.write(keys -> keys.create(new KeyId(
                        request.variables().getFirst(),
                        subject(keys, request, name, Operation.WRITE),
                        algorithm,
                        version)
                .toJson()
                .setAll(state)));
    }

    private static ObjectNode initialState(JsonNode body) {
        return Json.object().put("deleted", body.path("deleted").asBoolean()).put("ts", System.currentTimeMillis());
    }

    private static String text(JsonNode body, String field) {
        if (!body.path(field).isTextual() || body.get(field).textValue().isEmpty()) {
            throw invalid("the field " + field + " is required, and must be a string");
        }
        return body.get(field).textValue();
    }

    private static RegistryException invalid(String message) {
        return new RegistryException(ErrorCode.INVALID_KEY, message);
    }
}
