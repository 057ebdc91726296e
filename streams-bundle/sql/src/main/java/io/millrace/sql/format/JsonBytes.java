package io.millrace.sql.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Searches the content of JSON strings, eight bytes at a time. */
final class JsonBytes {

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private JsonBytes() {}

    /** Returns the index of the first quote or backslash. If the range has none, the result is at least its end. */
    static int nextQuoteOrBackslash(byte[] bytes, int from, int to) {
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long found = quotesAndBackslashes((long) WORDS.get(bytes, at));
            if (found != 0) {
                return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
            }
        }
        while (at < to && bytes[at] != '"' && bytes[at] != '\\') {
            at++;
        }
        return at;
    }

    /** Whether the range is ASCII that needs no escape. */
    static boolean isPlain(byte[] bytes, int from, int to) {
        return !hasSpecial(bytes, from, to, HIGH_BITS);
    }

    static boolean needsEscapes(byte[] utf8) {
        return hasSpecial(utf8, 0, utf8.length, 0);
    }

    /** @param specialBits make a byte special, besides being a quote, a backslash or a control character */
    private static boolean hasSpecial(byte[] bytes, int from, int to, long specialBits) {
        long found = 0;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long word = (long) WORDS.get(bytes, at);
            found |= quotesAndBackslashes(word) | below(word, ' ') | (word & specialBits);
        }
        for (; at < to; at++) {
            int next = bytes[at] & 0xff;
            if (next < ' ' || next == '"' || next == '\\' || (next & specialBits) != 0) {
                return true;
            }
        }
        return found != 0;
    }

    private static long quotesAndBackslashes(long word) {
        return below(word ^ (ONES * '"'), 1) | below(word ^ (ONES * '\\'), 1);
    }

    /** Sets the high bit of the first byte that is less than the limit. Later bytes may be marked wrongly. */
    private static long below(long word, int limit) {
        return (word - ONES * limit) & ~word & HIGH_BITS;
    }
}
