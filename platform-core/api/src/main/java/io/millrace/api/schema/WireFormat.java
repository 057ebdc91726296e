package io.millrace.api.schema;

import java.nio.ByteBuffer;
import java.util.OptionalInt;

/** Confluent's framing of a key or value: a zero byte, the schema id in four big-endian bytes, and the payload. */
public final class WireFormat {

    private static final byte MAGIC = 0;
    private static final int HEADER_BYTES = 5;

    private WireFormat() {}

    /** Returns the schema id; empty if the bytes are not framed. */
    public static OptionalInt schemaId(byte[] framed) {
        return framed.length < HEADER_BYTES || framed[0] != MAGIC
                ? OptionalInt.empty()
                : OptionalInt.of(ByteBuffer.wrap(framed).getInt(1));
    }

    /** @param framed has a {@linkplain #schemaId schema id} */
    public static ByteBuffer payload(byte[] framed) {
        return ByteBuffer.wrap(framed, HEADER_BYTES, framed.length - HEADER_BYTES);
    }

    public static byte[] frame(int schemaId, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put(MAGIC)
                .putInt(schemaId)
                .put(payload)
                .array();
    }
}
