package io.millrace.streams.append;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;

/** Encodes records in Kafka's record format (magic 2), with lengths and deltas as zigzag varints. */
final class RecordEncoder {

    private RecordEncoder() {}

    /** Writes one record and returns the position after it. */
    static int write(
            byte[] buffer, int from, long timestampDelta, int offsetDelta, byte[] key, byte[] value, Header[] headers) {
        // The length prefix usually takes one or two bytes. Estimate its size, and move the body if that was wrong.
        int estimatedPrefixSize = sizeOfVarint(estimateBodySize(key, value));
        int start = from + estimatedPrefixSize;
        int position = start;
        buffer[position++] = 0;
        position = writeVarlong(buffer, position, timestampDelta);
        position = writeVarint(buffer, position, offsetDelta);
        position = writeBytes(buffer, position, key);
        position = writeBytes(buffer, position, value);
        position = writeVarint(buffer, position, headers.length);
        for (Header header : headers) {
            position = writeBytes(buffer, position, header.key().getBytes(StandardCharsets.UTF_8));
            position = writeBytes(buffer, position, header.value());
        }
        int length = position - start;
        int prefixSize = sizeOfVarint(length);
        if (prefixSize != estimatedPrefixSize) {
            System.arraycopy(buffer, start, buffer, from + prefixSize, length);
        }
        writeVarint(buffer, from, length);
        return from + prefixSize + length;
    }

    /** Returns the approximate body size of a record without headers. */
    private static int estimateBodySize(byte[] key, byte[] value) {
        return 7 + (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
    }

    private static int writeBytes(byte[] buffer, int position, byte[] bytes) {
        if (bytes == null) {
            // The zigzag encoding of the length -1.
            buffer[position] = 1;
            return position + 1;
        }
        int start = writeVarint(buffer, position, bytes.length);
        System.arraycopy(bytes, 0, buffer, start, bytes.length);
        return start + bytes.length;
    }

    /** Returns the varint size of a non-negative number. */
    private static int sizeOfVarint(int value) {
        // The sign takes one bit, so 64 already needs two bytes.
        return (32 - Integer.numberOfLeadingZeros(value) + 7) / 7;
    }

    private static int writeVarint(byte[] buffer, int position, int value) {
        int remaining = value << 1 ^ value >> 31;
        int end = position;
        while ((remaining & ~0x7F) != 0) {
            buffer[end++] = (byte) (remaining | 0x80);
            remaining >>>= 7;
        }
        buffer[end++] = (byte) remaining;
        return end;
    }

    private static int writeVarlong(byte[] buffer, int position, long value) {
        long remaining = value << 1 ^ value >> 63;
        int end = position;
        while ((remaining & ~0x7FL) != 0) {
            buffer[end++] = (byte) (remaining | 0x80);
            remaining >>>= 7;
        }
        buffer[end++] = (byte) remaining;
        return end;
    }
}
