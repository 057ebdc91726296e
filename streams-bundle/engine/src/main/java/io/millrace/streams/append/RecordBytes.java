package io.millrace.streams.append;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;

/** Encodes records in Kafka's record format (magic 2), with lengths and deltas as zigzag varints. */
final class RecordBytes {

    private RecordBytes() {
    }

    /** Writes one record and returns the position after it. */
    static int write(byte[] to, int from, long timestampDelta, int offsetDelta, byte[] key, byte[] value, Header[] headers) {
        // The length prefix usually takes one or two bytes. Estimate its size, and move the body if that was wrong.
        int guess = sizeOf(bodyBound(key, value));
        int start = from + guess;
        int at = start;
        to[at++] = 0;
        at = writeLong(to, at, timestampDelta);
        at = writeInt(to, at, offsetDelta);
        at = writeBytes(to, at, key);
        at = writeBytes(to, at, value);
        at = writeInt(to, at, headers.length);
        for (Header header : headers) {
            at = writeBytes(to, at, header.key().getBytes(StandardCharsets.UTF_8));
            at = writeBytes(to, at, header.value());
        }
        int length = at - start;
        int needed = sizeOf(length);
        if (needed != guess) {
            System.arraycopy(to, start, to, from + needed, length);
        }
        writeInt(to, from, length);
        return from + needed + length;
    }

    /** Returns the approximate body size of a record without headers. */
    private static int bodyBound(byte[] key, byte[] value) {
        return 7 + (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
    }

    private static int writeBytes(byte[] to, int at, byte[] bytes) {
        if (bytes == null) {
            // The zigzag encoding of the length -1.
            to[at] = 1;
            return at + 1;
        }
        int start = writeInt(to, at, bytes.length);
        System.arraycopy(bytes, 0, to, start, bytes.length);
        return start + bytes.length;
    }

    /** Returns the varint size of a non-negative number. */
    private static int sizeOf(int value) {
        // The sign takes one bit, so 64 already needs two bytes.
        return (32 - Integer.numberOfLeadingZeros(value) + 7) / 7;
    }

    private static int writeInt(byte[] to, int at, int value) {
        int left = value << 1 ^ value >> 31;
        int end = at;
        while ((left & ~0x7F) != 0) {
            to[end++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        to[end++] = (byte) left;
        return end;
    }

    private static int writeLong(byte[] to, int at, long value) {
        long left = value << 1 ^ value >> 63;
        int end = at;
        while ((left & ~0x7FL) != 0) {
            to[end++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        to[end++] = (byte) left;
        return end;
    }
}
