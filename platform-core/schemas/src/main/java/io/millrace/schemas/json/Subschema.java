package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A schema at one place in a document. Two are equal if they are the same place. */
public final class Subschema {

    private final JsonNode json;
    private final SchemaDocuments documents;

    /** @param json a missing node stands for the schema that accepts everything */
    Subschema(JsonNode json, SchemaDocuments documents) {
        this.json = json.isMissingNode() ? BooleanNode.TRUE : json;
        this.documents = documents;
    }

    /** Returns the keyword's value; a missing node if it is absent or has no effect in the schema's draft. */
    public JsonNode get(String keyword) {
        Draft draft = documents.draft();
        boolean isShadowed = json.has("$ref") && draft.ignoresSiblingsOfRef() && !keyword.equals("$ref");
        return isShadowed || !draft.knows(keyword) ? MissingNode.getInstance() : json.path(keyword);
    }

    public boolean has(String keyword) {
        return !get(keyword).isMissingNode();
    }

    /** Returns a schema that is nested in this one. */
    public Subschema at(JsonNode nested) {
        return new Subschema(nested, documents);
    }

    /** Returns the keyword's schema; if it is absent, the schema that accepts everything. */
    public Subschema child(String keyword) {
        return at(get(keyword));
    }

    public List<Subschema> children(String keyword) {
        return get(keyword).valueStream().map(this::at).toList();
    }

    /** @throws InvalidSchemaException if the {@code $ref} cannot be resolved */
    public Optional<Subschema> reference() {
        return json.path("$ref").isTextual() ? Optional.of(at(documents.target(json))) : Optional.empty();
    }

    /** Returns the text without one keyword. */
    JsonNode without(String keyword) {
        return json instanceof ObjectNode object
                ? Json.object().<ObjectNode>setAll(object).without(keyword)
                : json;
    }

    /** Returns a schema with only these of the keywords. */
    Subschema only(List<String> keywords) {
        ObjectNode subset = Json.object();
        keywords.stream().filter(this::has).forEach(keyword -> subset.set(keyword, get(keyword)));
        return at(subset);
    }

    /** Whether its draft is 2019-09 or later. */
    boolean isModern() {
        return !documents.draft().ignoresSiblingsOfRef();
    }

    boolean isFalse() {
        return json.isBoolean() && !json.booleanValue();
    }

    /** Returns the values of {@code const} or {@code enum}; empty if it has neither. */
    public Optional<List<JsonNode>> literals() {
        Stream<JsonNode> listed = get("enum").valueStream();
        if (has("const")) {
            boolean isListed = !has("enum") || listed.anyMatch(value -> isSameValue(value, get("const")));
            return Optional.of(isListed ? List.of(get("const")) : List.of());
        }
        return has("enum") ? Optional.of(listed.toList()) : Optional.empty();
    }

    /** Returns the schemas of the leading array items that have their own. */
    List<Subschema> tuple() {
        return children(get("items").isArray() ? "items" : "prefixItems");
    }

    /** JSON Schema compares numbers by value, so 1 equals 1.0. */
    static boolean isSameValue(JsonNode first, JsonNode second) {
        return first.equals(
                (a, b) -> a.isNumber() && b.isNumber()
                        ? a.decimalValue().compareTo(b.decimalValue())
                        : a.equals(b) ? 0 : 1,
                second);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Subschema that && json == that.json && documents == that.documents;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(json);
    }
}
