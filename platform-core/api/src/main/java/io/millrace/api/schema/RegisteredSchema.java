package io.millrace.api.schema;

import java.util.Map;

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

    /**
     * Returns the SQL types, such as {@code bigint} or {@code text[]}, of the fields that {@link JsonStyle#READABLE}
     * shows. A field of a nested record has a name such as {@code after.id}; deeper ones are left out. So are fields
     * that no SQL type fits. A type that Kafka Connect has named has that name, such as {@code io.debezium.time.Date}.
     *
     * @param serialized a key or value that {@link #toJson} accepts
     */
    default Map<String, String> fieldTypes(byte[] serialized) {
        return Map.of();
    }

    /** @throws IllegalArgumentException if the JSON violates the schema; the message names the field */
    byte[] fromJson(byte[] json, JsonStyle style);
}
