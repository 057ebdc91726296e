package io.millrace.api.schema;

import java.util.UUID;

/**
 * How a record names its schema: by a number, which is unique only within a context, or by a GUID.
 *
 * @param number 0 if there is a GUID
 * @param guid null if there is a number
 */
public record SchemaId(int number, UUID guid) {

    public static SchemaId of(int number) {
        return new SchemaId(number, null);
    }

    public static SchemaId of(UUID guid) {
        return new SchemaId(0, guid);
    }

    public boolean isGuid() {
        return guid != null;
    }

    @Override
    public String toString() {
        return isGuid() ? guid.toString() : Integer.toString(number);
    }
}
