package io.millrace.api.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A line from a {@link LineReader}.
 *
 * @param number counted from 1
 * @param marks the byte order marks at its start, as in concatenated files. They are data only if the line continues a
 *     quoted value.
 * @param bytes without marks and line end: UTF-8 if the reader converts its input, otherwise as in the input
 * @param end CR, LF or CRLF; empty at the end of the input
 */
public record Line(long number, String marks, byte[] bytes, String end) {

    public boolean isUtf8() {
        return utf8() != null;
    }

    /** Decodes the bytes as UTF-8, or else as Windows-1252, whose five unassigned bytes are read as in ISO-8859-1. */
    public String lenientText() {
        String text = utf8();
        if (text != null) {
            return text;
        }
        char[] chars = new String(bytes, Charset.forName("windows-1252")).toCharArray();
        for (int i = 0; i < chars.length; i++) {
            chars[i] = chars[i] == '\ufffd' ? (char) (bytes[i] & 0xff) : chars[i];
        }
        return new String(chars);
    }

    /** @throws IllegalArgumentException with the line number and the fix, unless the bytes are UTF-8 without NUL */
    public String text() {
        String text = utf8();
        if (text == null || text.indexOf(0) >= 0) {
            throw new IllegalArgumentException("line " + number
                    + " is not UTF-8 text; save the file as UTF-8, or convert it with 'iconv -f ENCODING -t UTF-8'");
        }
        return text;
    }

    private String utf8() {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\ufffd') < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? text : null;
    }
}
