package io.millrace.api.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;

import java.nio.charset.Charset;
import java.util.List;

/** Detects UTF-16 and UTF-32. Binary records may have zero bytes too, so those alone decide nothing. */
final class Encoding {

    static final int SAMPLE_BYTES = 4096;

    private static final String LATIN = "[\\t\\r\\n -~\\xa0-\\xff]";

    private Encoding() {}

    /** Returns null for any other encoding. */
    static Charset detect(byte[] start, int length) {
        int size = Math.min(length, SAMPLE_BYTES);
        String bytes = new String(start, 0, size, ISO_8859_1);
        if (bytes.indexOf(0) < 0 && bytes.indexOf(0xff) < 0) {
            return null;
        }
        // The mark of UTF-32LE starts with that of UTF-16LE.
        for (Charset charset : List.of(UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)) {
            if (bytes.startsWith(new String("\ufeff".getBytes(charset), ISO_8859_1))
                    || isPlausible(new String(start, 0, size, charset), bytes)) {
                return charset;
            }
        }
        return null;
    }

    /** Text without a mark starts with Latin characters, or has some or CRLF, and most of its bytes 0x0a are line feeds. */
    private static boolean isPlausible(String text, String bytes) {
        return text.matches(LATIN + "{2}(?s:" + LATIN + ".*)?")
                || text.matches("(?s)(?=.*\n)(?=.*([ -~]|\r\n))[^\\x00-\\x08\\x0e-\\x1f]*")
                        && lineFeeds(text) * 2 > lineFeeds(bytes);
    }

    private static long lineFeeds(String text) {
        return text.chars().filter(character -> character == '\n').count();
    }
}
