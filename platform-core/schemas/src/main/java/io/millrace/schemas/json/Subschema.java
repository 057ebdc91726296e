package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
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

    boolean isFalse() {
        return json.isBoolean() && !json.booleanValue();
    }

    boolean isTrue() {
        return json.isEmpty() && !isFalse();
    }

    /** Returns the values of {@code const} or {@code enum}; empty if it has neither. */
    public Optional<List<JsonNode>> literals() {
        Stream<JsonNode> listed = get("enum").valueStream();
        if (has("const")) {
            boolean isListed = !has("enum") || listed.anyMatch(value -> Shape.isSameValue(value, get("const")));
            return Optional.of(isListed ? List.of(get("const")) : List.of());
        }
        return has("enum") ? Optional.of(listed.toList()) : Optional.empty();
    }

    /** Returns the schemas that a property of this name must satisfy. */
    List<Subschema> property(String name) {
        List<Subschema> schemas = new ArrayList<>();
        if (get("properties").has(name)) {
            schemas.add(at(get("properties").get(name)));
        }
        get("patternProperties").properties().stream()
                .filter(pattern -> BoundedRegex.find(pattern.getKey(), name))
                .forEach(pattern -> schemas.add(at(pattern.getValue())));
        return schemas.isEmpty() ? List.of(additionalProperties()) : schemas;
    }

    Subschema additionalProperties() {
        return child(
                has("additionalProperties") || hasApplicators() ? "additionalProperties" : "unevaluatedProperties");
    }

    /** Returns the number of leading array items that have schemas of their own. */
    int tupleSize() {
        return tuple().size();
    }

    Subschema item(int index) {
        if (index < tupleSize()) {
            return at(tuple().get(index));
        }
        String rest = get("items").isArray() ? "additionalItems" : "items";
        return child(has(rest) || hasApplicators() || has("contains") ? rest : "unevaluatedItems");
    }

    private JsonNode tuple() {
        return get("items").isArray() ? get("items") : get("prefixItems");
    }

    /** Whether other schemas apply to the same value, which changes what counts as "unevaluated". */
    boolean hasApplicators() {
        return Stream.of("$ref", "allOf", "anyOf", "oneOf", "if", "dependentSchemas")
                .anyMatch(this::has);
    }

    /** Whether both have the same text, and so do the targets of their references. */
    boolean isIdenticalTo(Subschema other) {
        return isIdenticalTo(other, new HashSet<>());
    }

    private boolean isIdenticalTo(Subschema other, Set<List<Subschema>> assumed) {
        if (documents.draft() != other.documents.draft() || !json.equals(other.json)) {
            return false;
        }
        return !assumed.add(List.of(this, other)) || haveIdenticalTargets(json, other, other.json, assumed);
    }

    private boolean haveIdenticalTargets(
            JsonNode ours, Subschema other, JsonNode theirs, Set<List<Subschema>> assumed) {
        if (documents.isReference(ours)
                && !at(documents.target(ours)).isIdenticalTo(other.at(other.documents.target(theirs)), assumed)) {
            return false;
        }
        return ours.isArray()
                ? IntStream.range(0, ours.size())
                        .allMatch(i -> haveIdenticalTargets(ours.get(i), other, theirs.get(i), assumed))
                : ours.properties().stream()
                        .allMatch(member ->
                                haveIdenticalTargets(member.getValue(), other, theirs.get(member.getKey()), assumed));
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
