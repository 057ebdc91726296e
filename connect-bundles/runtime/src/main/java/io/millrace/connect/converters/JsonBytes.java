package io.millrace.connect.converters;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A buffer for writing JSON, with the same escapes as Jackson. Not thread-safe. */
final class JsonBytes {

    private static final int LONGEST_ESCAPE = 6;
    private static final int LONGEST_NUMBER = 20;
    private static final int LONGEST_FRACTION = 3;
    /** Java prints numbers in this range without an exponent. */
    private static final double SMALLEST_PLAIN = 1e-3;
    private static final double LARGEST_PLAIN = 1e7;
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

    private void ensure(int more) {
        if (more > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, bytes.length * 2));
        }
    }

    void raw(byte one) {
        ensure(1);
        bytes[size++] = one;
    }

    void raw(byte[] some) {
        ensure(some.length);
        System.arraycopy(some, 0, bytes, size, some.length);
        size += some.length;
    }

    /** @param plain ASCII only, with nothing to escape */
    void raw(String plain) {
        int length = plain.length();
        ensure(length);
        for (int i = 0; i < length; i++) {
            bytes[size + i] = (byte) plain.charAt(i);
        }
        size += length;
    }

    void number(long value) {
        ensure(LONGEST_NUMBER + 1);
        if (value < 0) {
            bytes[size++] = '-';
        }
        // Work on the negative value, because Long.MIN_VALUE has no positive counterpart.
        // Write two digits at a time from the right, because division is the expensive step.
        long left = value < 0 ? value : -value;
        int end = size + LONGEST_NUMBER;
        int at = end;
        while (left <= -100) {
            long rest = left / 100;
            int pair = (int) (rest * 100 - left);
            bytes[--at] = (byte) ('0' + pair % 10);
            bytes[--at] = (byte) ('0' + pair / 10);
            left = rest;
        }
        bytes[--at] = (byte) ('0' - left % 10);
        if (left <= -10) {
            bytes[--at] = (byte) ('0' - left / 10);
        }
        System.arraycopy(bytes, at, bytes, size, end - at);
        size += end - at;
    }

    /** Writes a finite number like {@link Double#toString}, but several times faster if it has few decimal places. */
    void real(double value) {
        double distance = Math.abs(value);
        long thousandths = (long) (distance * 1_000 + 0.5);
        if (distance < SMALLEST_PLAIN || distance >= LARGEST_PLAIN || thousandths / 1_000.0 != distance) {
            raw(Double.toString(value));
            return;
        }
        // The value is the double nearest to these digits, and without trailing zeros they are its shortest form.
        if (value < 0) {
            raw((byte) '-');
        }
        number(thousandths / 1_000);
        int rest = (int) (thousandths % 1_000);
        ensure(LONGEST_FRACTION + 1);
        bytes[size++] = '.';
        bytes[size++] = (byte) ('0' + rest / 100);
        if (rest % 100 != 0) {
            bytes[size++] = (byte) ('0' + rest / 10 % 10);
        }
        if (rest % 10 != 0) {
            bytes[size++] = (byte) ('0' + rest % 10);
        }
    }

    void text(String text) {
        int length = text.length();
        ensure(length + 2);
        byte[] to = bytes;
        int at = size;
        to[at++] = '"';
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c < 0x20 || c >= 0x80 || c == '"' || c == '\\') {
                size = at;
                rest(text, i);
                return;
            }
            to[at++] = (byte) c;
        }
        to[at++] = '"';
        size = at;
    }

    /** The slow path: writes the string from the first character that needs more than one byte. */
    private void rest(String text, int from) {
        ensure((text.length() - from) * LONGEST_ESCAPE + 1);
        for (int i = from; i < text.length(); i++) {
            character(text.charAt(i));
        }
        bytes[size++] = '"';
    }

    private void character(char c) {
        if (c < 0x80) {
            if (SHORT_ESCAPES[c] != 0) {
                bytes[size++] = '\\';
                bytes[size++] = SHORT_ESCAPES[c];
            } else if (c < 0x20) {
                code(c);
            } else {
                bytes[size++] = (byte) c;
            }
        } else if (c < 0x800) {
            bytes[size++] = (byte) (0xc0 | c >> 6);
            bytes[size++] = (byte) (0x80 | c & 0x3f);
        } else if (Character.isSurrogate(c)) {
            code(c);
        } else {
            bytes[size++] = (byte) (0xe0 | c >> 12);
            bytes[size++] = (byte) (0x80 | c >> 6 & 0x3f);
            bytes[size++] = (byte) (0x80 | c & 0x3f);
        }
    }

    private void code(char c) {
        bytes[size++] = '\\';
        bytes[size++] = 'u';
        for (int shift = 12; shift >= 0; shift -= 4) {
            bytes[size++] = HEX[c >> shift & 0xf];
        }
    }
}
