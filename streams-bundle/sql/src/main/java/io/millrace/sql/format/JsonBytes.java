package io.millrace.sql.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Searches JSON eight bytes at a time. A word may reach beyond the range, but those bytes never count. */
final class JsonBytes {

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private JsonBytes() {}

    /** Returns the index of the first quote or backslash. If the range has none, the result is at least its end. */
    static int nextQuoteOrBackslash(byte[] bytes, int from, int to) {
        int at = from;
        for (; at < to && at <= bytes.length - Long.BYTES; at += Long.BYTES) {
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

    /** Returns the index of the first comma, closing brace, space, control character or byte above ASCII, or the end. */
    static int endOfLiteral(byte[] bytes, int from, int to) {
        int at = from;
        for (; at < to && at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            long word = (long) WORDS.get(bytes, at);
            long found = below(word, ' ' + 1) | (word & HIGH_BITS) | equal(word, ',') | equal(word, '}');
            if (found != 0) {
                return Math.min(to, at + Long.numberOfTrailingZeros(found) / Byte.SIZE);
            }
        }
        while (at < to && bytes[at] > ' ' && bytes[at] != ',' && bytes[at] != '}') {
            at++;
        }
        return Math.min(to, at);
    }

    /** Whether the range starts with the prefix. For a short one, this is faster than {@link Arrays#equals}. */
    static boolean startsWith(byte[] bytes, int from, int to, byte[] prefix) {
        if (prefix.length > to - from) {
            return false;
        }
        long different = 0;
        int last = prefix.length - Long.BYTES;
        if (last < 0) {
            for (int i = 0; i < prefix.length; i++) {
                different |= prefix[i] ^ bytes[from + i];
            }
            return different == 0;
        }
        for (int i = 0; i < last; i += Long.BYTES) {
            different |= (long) WORDS.get(prefix, i) ^ (long) WORDS.get(bytes, from + i);
        }
        return different == 0 && (long) WORDS.get(prefix, last) == (long) WORDS.get(bytes, from + last);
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
        if (to - from >= Long.BYTES) {
            // The last word overlaps the one before it.
            long found = specials((long) WORDS.get(bytes, to - Long.BYTES), specialBits);
            for (int at = from; at < to - Long.BYTES; at += Long.BYTES) {
                found |= specials((long) WORDS.get(bytes, at), specialBits);
            }
            return found != 0;
        }
        for (int at = from; at < to; at++) {
            int next = bytes[at] & 0xff;
            if (next < ' ' || next == '"' || next == '\\' || (next & specialBits) != 0) {
                return true;
            }
        }
        return false;
    }

    private static long specials(long word, long specialBits) {
        return quotesAndBackslashes(word) | below(word, ' ') | (word & specialBits);
    }

    private static long quotesAndBackslashes(long word) {
        return equal(word, '"') | equal(word, '\\');
    }

    private static long equal(long word, char wanted) {
        return below(word ^ (ONES * wanted), 1);
    }

    /** Sets the high bit of the first byte that is less than the limit. Later bytes may be marked wrongly. */
    private static long below(long word, int limit) {
        return (word - ONES * limit) & ~word & HIGH_BITS;
    }
}
