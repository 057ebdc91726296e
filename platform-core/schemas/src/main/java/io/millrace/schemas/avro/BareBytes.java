package io.millrace.schemas.avro;

import java.nio.ByteBuffer;
import org.apache.avro.io.BinaryData;

/** Confluent's serializers write a value of the top-level type {@code bytes} without Avro's length prefix. */
public final class BareBytes {

    private static final int MAX_VARINT_BYTES = 5;

    private BareBytes() {}

    public static ByteBuffer withLength(ByteBuffer bare) {
        byte[] encoded = new byte[MAX_VARINT_BYTES + bare.remaining()];
        int prefix = BinaryData.encodeInt(bare.remaining(), encoded, 0);
        return ByteBuffer.wrap(encoded).position(prefix).put(bare.duplicate()).flip();
    }

    public static byte[] withoutLength(byte[] encoded) {
        return AvroInput.read(ByteBuffer.wrap(encoded), AvroInput::readBytes);
    }
}
