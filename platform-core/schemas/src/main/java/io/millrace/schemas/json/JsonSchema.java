package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.Roles;
import io.millrace.schemas.format.SchemaType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** A JSON Schema. Without {@code $schema} it is read as draft 7. */
public final class JsonSchema implements ParsedSchema {

    private final JsonNode root;
    private final SchemaDocuments documents;
    /** Created on first use, because most schemas never validate data here. Guarded by the monitor. */
    private Validator validator;

    private JsonSchema(JsonNode root, SchemaDocuments documents) {
        this.root = root;
        this.documents = documents;
    }

    /**
     * @param imports the texts of the referenced schemas by the name that a {@code $ref} uses
     * @param strict whether to check the schema against its meta-schema and to resolve every {@code $ref}
     * @throws InvalidSchemaException if the schema is invalid
     */
    public static JsonSchema parse(String text, Map<String, String> imports, boolean strict) {
        try {
            JsonNode root = Json.parse(text);
            if (!root.isObject() && !root.isBoolean()) {
                throw new InvalidSchemaException("it must be an object, true or false");
            }
            SchemaDocuments documents = new SchemaDocuments(root, imports);
            if (strict) {
                Validator.checkSchema(root, documents.draft());
                documents.checkReferences();
            }
            return new JsonSchema(root, documents);
        } catch (IllegalArgumentException e) {
            throw new InvalidSchemaException(e.getMessage(), e);
        }
    }

    /** Returns the top-level schema. */
    public Subschema root() {
        return new Subschema(root, documents);
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String text() {
        return root.toString();
    }

    @Override
    public List<String> recordNames() {
        return root.hasNonNull("title") ? List.of(root.get("title").asText()) : List.of();
    }

    @Override
    public Object canonicalForm(boolean normalize) {
        return normalize ? root : text();
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer, Roles roles) {
        return new JsonCompatibility(roles)
                .problem(root(), ((JsonSchema) writer).root(), "").stream().toList();
    }

    @Override
    public JsonNode decode(ByteBuffer payload, JsonStyle style) {
        return Json.parse(payload);
    }

    @Override
    public Map<String, String> fieldTypes(ByteBuffer payload) {
        return JsonFieldTypes.of(root);
    }

    @Override
    public byte[] encode(JsonNode value, JsonStyle style) {
        validate(value);
        return Json.bytes(value);
    }

    /** @throws InvalidDataException if the value violates this schema */
    public void validate(JsonNode value) {
        validator().check(value);
    }

    synchronized Validator validator() {
        if (validator == null) {
            validator = new Validator(root, documents);
        }
        return validator;
    }
}
