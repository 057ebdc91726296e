package io.millrace.schemas.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** A valid schema with its references resolved. Immutable and thread-safe. */
public interface ParsedSchema {

    SchemaType type();

    /** Returns the text to store: compact JSON, or a {@code .proto} file with its comments. */
    String text();

    /**
     * Returns the schema as the REST API's {@code format} parameter requests it. Formats of other languages yield
     * {@link #text}.
     */
    default String text(TextFormat format) {
        return text();
    }

    /** Returns the full names of the types that a record may have, from which serializers derive subject names. */
    List<String> recordNames();

    /** Returns the schema to store for a client that asks for normalization. */
    default ParsedSchema normalized() {
        return this;
    }

    /**
     * Returns a value that is equal for the schemas that share an id, given the same type and references. Schemas that
     * are equal without normalization are also equal with it.
     *
     * @param normalize whether to ignore differences without meaning, such as the order of JSON members
     */
    Object canonicalForm(boolean normalize);

    /**
     * Whether registering this schema would repeat the version {@code stored} of its subject. That has the same type,
     * and the same references unless this schema has none.
     */
    default boolean isSameAs(ParsedSchema stored, boolean normalize) {
        return canonicalForm(normalize).equals(stored.canonicalForm(normalize));
    }

    /**
     * Explains why this schema cannot read all data of {@code writer}, which has the same type.
     *
     * @return one message per incompatibility, naming the field and the change; empty if there is none
     */
    List<String> problemsReading(ParsedSchema writer, Roles roles);

    /**
     * Deserializes the bytes that follow the schema id of a record.
     *
     * @throws InvalidDataException if they were not written with this schema
     */
    JsonNode decode(ByteBuffer payload, JsonStyle style);

    /** See {@link io.millrace.api.schema.RegisteredSchema#fieldTypes}. */
    Map<String, String> fieldTypes(ByteBuffer payload);

    /**
     * Serializes a value to the bytes that follow the schema id of a record.
     *
     * @throws InvalidDataException if the value violates this schema
     */
    byte[] encode(JsonNode value, JsonStyle style);
}
