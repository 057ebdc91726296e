package io.millrace.connect.converters;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A buffer for writing JSON, with the same escapes as Jackson. Not thread-safe. */
final class JsonBytes {

    private static final int MAX_ESCAPE_LENGTH = 6;
    private static final int MAX_NUMBER_LENGTH = 20;
    private static final int MAX_FRACTION_DIGITS = 3;
    /** Java prints numbers in this range without an exponent. */
    private static final double MIN_PLAIN = 1e-3;

    private static final double MAX_PLAIN = 1e7;
    private static final byte[] HEX = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);
    /** The character after the backslash; 0 for characters that are written literally or as a Unicode escape. */
    private static final byte[] SHORT_ESCAPES = new byte[0x80];

    static {
        SHORT_ESCAPES['"'] = '"';
        SHORT_ESCAPES['\\'] = '\\';
        SHORT_ESCAPES['\b'] = 'b';
        SHORT_ESCAPES['\t'] = 't';
        SHORT_ESCAPES['\n'] = 'n';
        SHORT_ESCAPES['\f'] = 'f';
        SHORT_ESCAPES['\r'] = 'r';
    }

    private byte[] bytes = new byte[1024];
    private int size;

    void clear() {
        size = 0;
    }

    int capacity() {
        return bytes.length;
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    private void ensure(int extra) {
        if (extra > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(size + extra, bytes.length * 2));
        }
    }

    void writeRaw(byte value) {
        ensure(1);
        bytes[size++] = value;
    }

    void writeRaw(byte[] values) {
        ensure(values.length);
        System.arraycopy(values, 0, bytes, size, values.length);
        size += values.length;
    }

    /** @param plain ASCII only, with nothing to escape */
    void writeRaw(String plain) {
        int length = plain.length();
        ensure(length);
        for (int i = 0; i < length; i++) {
            bytes[size + i] = (byte) plain.charAt(i);
        }
        size += length;
    }

    void writeLong(long value) {
        ensure(MAX_NUMBER_LENGTH + 1);
        if (value < 0) {
            bytes[size++] = '-';
        }
        // Work on the negative value, because Long.MIN_VALUE has no positive counterpart.
        // Write two digits at a time from the right, because division is the expensive step.
        long remaining = value < 0 ? value : -value;
        int end = size + MAX_NUMBER_LENGTH;
        int position = end;
        while (remaining <= -100) {
            long rest = remaining / 100;
            int pair = (int) (rest * 100 - remaining);
            bytes[--position] = (byte) ('0' + pair % 10);
            bytes[--position] = (byte) ('0' + pair / 10);
            remaining = rest;
        }
        bytes[--position] = (byte) ('0' - remaining % 10);
        if (remaining <= -10) {
            bytes[--position] = (byte) ('0' - remaining / 10);
        }
        System.arraycopy(bytes, position, bytes, size, end - position);
        size += end - position;
    }

    /** Writes a finite number like {@link Double#toString}, but several times faster if it has few decimal places. */
    void writeDouble(double value) {
        double magnitude = Math.abs(value);
        long thousandths = (long) (magnitude * 1_000 + 0.5);
        if (magnitude < MIN_PLAIN || magnitude >= MAX_PLAIN || thousandths / 1_000.0 != magnitude) {
            writeRaw(Double.toString(value));
            return;
        }
        // The value is the double nearest to these digits, and without trailing zeros they are its shortest form.
        if (value < 0) {
            writeRaw((byte) '-');
        }
        writeLong(thousandths / 1_000);
        int rest = (int) (thousandths % 1_000);
        ensure(MAX_FRACTION_DIGITS + 1);
        bytes[size++] = '.';
        bytes[size++] = (byte) ('0' + rest / 100);
        if (rest % 100 != 0) {
            bytes[size++] = (byte) ('0' + rest / 10 % 10);
        }
        if (rest % 10 != 0) {
            bytes[size++] = (byte) ('0' + rest % 10);
        }
    }

    void writeString(String text) {
        int length = text.length();
        ensure(length + 2);
        byte[] buffer = bytes;
        int position = size;
        buffer[position++] = '"';
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c < 0x20 || c >= 0x80 || c == '"' || c == '\\') {
                size = position;
                writeEscaped(text, i);
                return;
            }
            buffer[position++] = (byte) c;
        }
        buffer[position++] = '"';
        size = position;
    }

    /** The slow path: writes the string from the first character that needs more than one byte. */
    private void writeEscaped(String text, int from) {
        ensure((text.length() - from) * MAX_ESCAPE_LENGTH + 1);
        for (int i = from; i < text.length(); i++) {
            writeChar(text.charAt(i));
        }
        bytes[size++] = '"';
    }

    private void writeChar(char c) {
        if (c < 0x80) {
            if (SHORT_ESCAPES[c] != 0) {
                bytes[size++] = '\\';
                bytes[size++] = SHORT_ESCAPES[c];
            } else if (c < 0x20) {
                writeUnicodeEscape(c);
            } else {
                bytes[size++] = (byte) c;
            }
        } else if (c < 0x800) {
            bytes[size++] = (byte) (0xc0 | c >> 6);
            bytes[size++] = (byte) (0x80 | c & 0x3f);
        } else if (Character.isSurrogate(c)) {
            writeUnicodeEscape(c);
        } else {
            bytes[size++] = (byte) (0xe0 | c >> 12);
            bytes[size++] = (byte) (0x80 | c >> 6 & 0x3f);
            bytes[size++] = (byte) (0x80 | c & 0x3f);
        }
    }

    private void writeUnicodeEscape(char c) {
        bytes[size++] = '\\';
        bytes[size++] = 'u';
        for (int shift = 12; shift >= 0; shift -= 4) {
            bytes[size++] = HEX[c >> shift & 0xf];
        }
    }
}
