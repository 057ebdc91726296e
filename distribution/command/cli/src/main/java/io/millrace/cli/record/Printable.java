package io.millrace.cli.record;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Escapes untrusted text for a terminal, so that it cannot move the cursor or change colours or text direction. */
public final class Printable {

    private Printable() {}

    /** Returns a single line, with invalid UTF-8 and unprintable characters escaped. */
    public static String of(byte[] bytes) {
        String text = utf8(bytes);
        if (text != null) {
            return of(text);
        }
        StringBuilder escaped = new StringBuilder();
        for (byte each : bytes) {
            escaped.append(
                    each >= ' ' && each < 0x7f
                            ? Character.toString(each)
                            : "\\x" + HexFormat.of().toHexDigits(each));
        }
        return escaped.toString();
    }

    /** Returns a single line, with unprintable characters escaped. */
    public static String of(String text) {
        if (text.codePoints().noneMatch(Printable::needsEscape)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(code -> {
            switch (code) {
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                default -> {
                    if (!needsEscape(code)) {
                        escaped.appendCodePoint(code);
                    } else if (code < 0x100) {
                        escaped.append("\\x").append(HexFormat.of().toHexDigits((byte) code));
                    } else {
                        escaped.append("\\u").append(HexFormat.of().toHexDigits((char) code));
                    }
                }
            }
        });
        return escaped.toString();
    }

    /** @return null if the bytes are not valid UTF-8 */
    static String utf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException _) {
            return null;
        }
    }

    /** Matches control characters except tab, line separators, and bidirectional formatting characters. */
    private static boolean needsEscape(int code) {
        return code < ' ' && code != '\t'
                || code >= 0x7f && code < 0xa0
                || code >= 0x2028 && code <= 0x202e
                || code >= 0x2066 && code <= 0x2069;
    }
}
