package io.millrace.api.schema;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Confluent's framing of a key or value: a zero byte, the schema id in four big-endian bytes, and the payload. A
 * serializer may instead put all but the data into a header, which usually has the byte 1 and a GUID in place of the id.
 */
public final class WireFormat {

    private static final byte MAGIC = 0;
    private static final int HEADER_BYTES = 5;
    private static final byte GUID_MAGIC = 1;
    private static final int GUID_HEADER_BYTES = 17;

    private WireFormat() {}

    /** Returns the schema id; empty if the bytes are not framed. */
    public static OptionalInt schemaId(byte[] framed) {
        return framed.length < HEADER_BYTES || framed[0] != MAGIC
                ? OptionalInt.empty()
                : OptionalInt.of(ByteBuffer.wrap(framed).getInt(1));
    }

    /** Returns the name of the header that may identify the schema of a record's key or value. */
    public static String header(boolean isKey) {
        return isKey ? "__key_schema_id" : "__value_schema_id";
    }

    /** Returns the subject that a topic's keys or values have by default. */
    public static String subject(String topic, boolean isKey) {
        return topic + (isKey ? "-key" : "-value");
    }

    /**
     * Returns the schema id of a key or value; empty if it has none, or its header is malformed.
     *
     * @param header the value of the record's last {@linkplain #header header} for it, which wins; null if there is none
     */
    public static Optional<SchemaId> schemaId(byte[] header, byte[] data) {
        if (header != null && header.length >= GUID_HEADER_BYTES && header[0] == GUID_MAGIC) {
            ByteBuffer guid = ByteBuffer.wrap(header, 1, GUID_HEADER_BYTES - 1);
            return Optional.of(SchemaId.of(new UUID(guid.getLong(), guid.getLong())));
        }
        OptionalInt number = schemaId(header == null ? data : header);
        return number.isPresent() ? Optional.of(SchemaId.of(number.getAsInt())) : Optional.empty();
    }

    /** Returns a key or value that begins with its schema id, as {@link RegisteredSchema} reads it. */
    public static byte[] join(byte[] header, byte[] data) {
        return header == null
                ? data
                : ByteBuffer.allocate(header.length + data.length)
                        .put(header)
                        .put(data)
                        .array();
    }

    /** @param framed begins with a schema id or a GUID */
    public static ByteBuffer payload(byte[] framed) {
        int start = framed[0] == GUID_MAGIC ? GUID_HEADER_BYTES : HEADER_BYTES;
        return ByteBuffer.wrap(framed, start, framed.length - start);
    }

    public static byte[] frame(int schemaId, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put(MAGIC)
                .putInt(schemaId)
                .put(payload)
                .array();
    }
}
