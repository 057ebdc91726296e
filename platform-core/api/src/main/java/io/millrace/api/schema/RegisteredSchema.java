package io.millrace.api.schema;

/** A schema of the registry, which converts between JSON and the {@link WireFormat}. Immutable and thread-safe. */
public interface RegisteredSchema {

    int id();

    /** Returns {@code AVRO}, {@code PROTOBUF} or {@code JSON}. */
    String type();

    /**
     * @param serialized a key or value that begins with this schema's id
     * @throws IllegalArgumentException if the data does not match the schema
     */
    byte[] toJson(byte[] serialized, JsonStyle style);

    /** @throws IllegalArgumentException if the JSON violates the schema; the message names the field */
    byte[] fromJson(byte[] json, JsonStyle style);
}
