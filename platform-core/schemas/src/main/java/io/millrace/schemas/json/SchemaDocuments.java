package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import java.net.URI;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A schema and its references, indexed so that a {@code $ref} resolves without I/O. Immutable. */
final class SchemaDocuments {

    /** The base URI of a schema without an {@code $id}. */
    static final URI DEFAULT_BASE = URI.create("registry:/schema");

    private static final Set<String> DATA_KEYWORDS = Set.of("const", "default", "enum", "examples");
    private static final Set<String> MAP_KEYWORDS =
            Set.of("$defs", "definitions", "dependencies", "dependentSchemas", "patternProperties", "properties");

    private final Draft draft;
    /** The schemas that have a URI: documents, and those with an {@code $id} or an anchor. */
    private final Map<URI, JsonNode> resources = new HashMap<>();
    /** The absolute target of each schema that has a {@code $ref}. */
    private final IdentityHashMap<JsonNode, URI> references = new IdentityHashMap<>();

    private final Map<String, JsonNode> imports = new HashMap<>();

    SchemaDocuments(JsonNode root, Map<String, String> importedTexts) {
        draft = Draft.of(root);
        importedTexts.forEach((name, text) -> imports.put(name, Json.parse(text)));
        imports.forEach((name, document) -> add(DEFAULT_BASE.resolve(name), document));
        add(DEFAULT_BASE, root);
    }

    private void add(URI location, JsonNode document) {
        resources.put(location, document);
        index(document, location);
    }

    private void index(JsonNode schema, URI parentBase) {
        if (schema.isArray()) {
            schema.forEach(item -> index(item, parentBase));
            return;
        }
        JsonNode id = schema.path(draft == Draft.V4 ? "id" : "$id");
        URI base = id.isTextual() ? resolve(parentBase, id.textValue()) : parentBase;
        if (id.isTextual()) {
            resources.put(base, schema);
        }
        if (schema.path("$anchor").isTextual()) {
            resources.put(resolve(base, "#" + schema.get("$anchor").textValue()), schema);
        }
        if (schema.path("$ref").isTextual()) {
            addReference(schema, schema.get("$ref").textValue(), base);
        }
        schema.forEachEntry((keyword, value) -> {
            if (MAP_KEYWORDS.contains(keyword)) {
                value.forEach(child -> index(child, base));
            } else if (!DATA_KEYWORDS.contains(keyword)) {
                index(value, base);
            }
        });
    }

    private void addReference(JsonNode schema, String reference, URI base) {
        URI target = resolve(base, reference);
        references.put(schema, target);
        // A reference's name is the text of the $ref, whatever the base URI is.
        JsonNode imported = imports.get(reference.replaceFirst("#.*", ""));
        if (imported != null) {
            resources.putIfAbsent(withoutFragment(target), imported);
        }
    }

    private static URI resolve(URI base, String reference) {
        URI target = reference.startsWith("#")
                ? URI.create(withoutFragment(base) + escape(reference))
                : base.resolve(escape(reference));
        return "".equals(target.getFragment()) ? withoutFragment(target) : target;
    }

    /** Generators put type names such as {@code List<Order Line>} into fragments. */
    private static String escape(String reference) {
        return Pattern.compile("[ \"<>\\\\^`{|}]")
                .matcher(reference)
                .replaceAll(match -> "%%%02X".formatted((int) match.group().charAt(0)));
    }

    private static URI withoutFragment(URI uri) {
        return uri.getRawFragment() == null ? uri : URI.create(uri.toString().replaceFirst("#.*", ""));
    }

    Draft draft() {
        return draft;
    }

    Optional<JsonNode> resource(URI location) {
        return Optional.ofNullable(resources.get(location));
    }

    /** @throws InvalidSchemaException if the schema's {@code $ref} points to nothing that is known */
    JsonNode target(JsonNode schema) {
        URI uri = references.get(schema);
        JsonNode target = resources.get(uri);
        if (target == null && uri != null && Objects.toString(uri.getFragment()).startsWith("/")) {
            target = resource(withoutFragment(uri))
                    .map(document -> document.at(uri.getFragment()))
                    .orElse(null);
        }
        if (target == null || !target.isObject() && !target.isBoolean()) {
            throw new InvalidSchemaException("$ref " + schema.path("$ref").asText()
                    + " points neither into the schema nor to one of its references;"
                    + " URLs are never fetched, so register the target and add a reference with this name");
        }
        return target;
    }

    void checkReferences() {
        references.keySet().forEach(this::target);
    }
}
