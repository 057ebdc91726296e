package io.millrace.sql.format;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaId;
import io.millrace.api.schema.WireFormat;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** Converts keys and values in the schema registry's wire format to JSON. For one thread. */
public final class RegistryJson {

    private static final int MAX_SCHEMAS = 1000;

    private record Id(SchemaId id, String topic, boolean isKey) {}

    private final BiFunction<SchemaId, String, Optional<RegisteredSchema>> registry;
    private final Map<Id, RegisteredSchema> schemas = new HashMap<>();

    /** @param registry takes the topic's subject, and throws an exception other than {@link SqlException} if it cannot answer now */
    public RegistryJson(BiFunction<SchemaId, String, Optional<RegisteredSchema>> registry) {
        this.registry = registry;
    }

    /** Returns an instance that finds no schema. */
    public static RegistryJson none() {
        return new RegistryJson((_, _) -> Optional.empty());
    }

    /** Returns the header that names the schema of the key or value; null if there is none. */
    static byte[] idHeader(Record record, boolean isKey) {
        byte[] value = null;
        for (Header header : record.headers()) {
            if (header.key().equals(WireFormat.header(isKey))) {
                value = header.value();
            }
        }
        return value;
    }

    /** Returns null unless the header or the bytes have the id of a registered schema. */
    private RegisteredSchema schemaOf(String topic, boolean isKey, byte[] header, byte[] bytes) {
        Optional<SchemaId> id = bytes == null ? Optional.empty() : WireFormat.schemaId(header, bytes);
        if (id.isEmpty()) {
            return null;
        }
        if (schemas.size() > MAX_SCHEMAS) {
            schemas.clear();
        }
        return schemas.computeIfAbsent(
                new Id(id.get(), topic, isKey),
                key -> registry.apply(key.id(), WireFormat.subject(topic, isKey))
                        .orElse(null));
    }

    /** See {@link RegisteredSchema#fieldTypes}. Returns none for a value without a schema. */
    Map<String, String> fieldTypes(String topic, Record record) {
        byte[] header = idHeader(record, false);
        byte[] bytes = RecordField.bytes(record.value());
        RegisteredSchema schema = schemaOf(topic, false, header, bytes);
        return schema == null ? Map.of() : schema.fieldTypes(WireFormat.join(header, bytes));
    }

    /** Returns the key or value as it is unless it has the id of a registered schema. */
    byte[] unframe(String topic, Record record, boolean isKey) {
        byte[] header = idHeader(record, isKey);
        byte[] bytes = RecordField.bytes(isKey ? record.key() : record.value());
        RegisteredSchema schema = schemaOf(topic, isKey, header, bytes);
        try {
            return schema == null ? bytes : schema.toJson(WireFormat.join(header, bytes), JsonStyle.READABLE);
        } catch (IllegalArgumentException e) {
            throw SqlState.INVALID_BINARY_REPRESENTATION.error(
                    "it does not match schema " + schema.id() + ": " + e.getMessage());
        }
    }
}
