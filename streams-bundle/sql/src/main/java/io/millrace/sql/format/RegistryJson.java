package io.millrace.sql.format;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.WireFormat;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;

/** Converts keys and values in the schema registry's wire format to JSON. For one thread. */
public final class RegistryJson {

    private static final int MAX_SCHEMAS = 1000;

    private final IntFunction<Optional<RegisteredSchema>> registry;
    private final Map<Integer, RegisteredSchema> schemas = new HashMap<>();

    /** @param registry throws an exception other than {@link SqlException} if it cannot answer now */
    public RegistryJson(IntFunction<Optional<RegisteredSchema>> registry) {
        this.registry = registry;
    }

    /** Returns null unless the bytes start with the id of a registered schema. */
    private RegisteredSchema schemaOf(byte[] bytes) {
        OptionalInt id = bytes == null ? OptionalInt.empty() : WireFormat.schemaId(bytes);
        if (id.isEmpty()) {
            return null;
        }
        if (schemas.size() > MAX_SCHEMAS) {
            schemas.clear();
        }
        return schemas.computeIfAbsent(id.getAsInt(), key -> registry.apply(key).orElse(null));
    }

    /** See {@link RegisteredSchema#fieldTypes}. Returns none for bytes without a schema. */
    Map<String, String> fieldTypes(byte[] bytes) {
        RegisteredSchema schema = schemaOf(bytes);
        return schema == null ? Map.of() : schema.fieldTypes(bytes);
    }

    /** Returns the bytes themselves unless they start with the id of a registered schema. */
    byte[] unframe(byte[] bytes) {
        RegisteredSchema schema = schemaOf(bytes);
        try {
            return schema == null ? bytes : schema.toJson(bytes, JsonStyle.READABLE);
        } catch (IllegalArgumentException e) {
            throw SqlState.INVALID_BINARY_REPRESENTATION.error(
                    "it does not match schema " + schema.id() + ": " + e.getMessage());
        }
    }
}
