package io.millrace.broker.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;

/** Message sets as Kafka 0.8 to 0.10 wrote them, made by the protocol guide and not by Kafka's classes, which write them no more. */
final class OldMessages {

    private static final int GZIP = 1;
    private static final int LOG_APPEND_TIME = 8;

    private OldMessages() {
    }

    static byte[] plain(int magic, long offset, long timestamp, String value) {
        return message(magic, 0, offset, timestamp, value.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] appendTime(long offset, long timestamp, String value) {
        return message(1, LOG_APPEND_TIME, offset, timestamp, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Of format 1: offsets inside count from 0, the outer one is that of the last message. */
    static byte[] packed(long firstOffset, long timestamp, String... values) throws IOException {
        ByteArrayOutputStream inner = new ByteArrayOutputStream();
        for (int i = 0; i < values.length; i++) {
            inner.write(plain(1, i, timestamp + i, values[i]));
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(inner.toByteArray());
        }
        return message(1, GZIP, firstOffset + values.length - 1, timestamp + values.length - 1, packed.toByteArray());
    }

    private static byte[] message(int magic, int attributes, long offset, long timestamp, byte[] value) {
        byte[] key = "key".getBytes(StandardCharsets.UTF_8);
        int size = 4 + 1 + 1 + (magic == 1 ? 8 : 0) + 4 + key.length + 4 + value.length;
        ByteBuffer message = ByteBuffer.allocate(12 + size).putLong(offset).putInt(size).putInt(0).put((byte) magic).put((byte) attributes);
        if (magic == 1) {
            message.putLong(timestamp);
        }
        message.putInt(key.length).put(key).putInt(value.length).put(value);
        CRC32 crc = new CRC32();
        crc.update(message.array(), 16, size - 4);
        return message.putInt(12, (int) crc.getValue()).array();
    }
}
