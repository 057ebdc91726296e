package io.millrace.console.data;

import java.util.HexFormat;

/** Lenient, linear-time transformations of text that may be JSON, a fragment of it, or something else. */
final class JsonText {

    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int HEX_DIGITS = 4;

    private JsonText() {}

    /** Replaces the escapes of RFC 8259, section 7, by their characters. Any other backslash stays. */
    static String unescaped(String text) {
        int at = text.indexOf('\\');
        if (at < 0) {
            return text;
        }
        StringBuilder result = new StringBuilder(text.length()).append(text, 0, at);
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == '\\' && at < text.length()) {
                int simple = ESCAPES.indexOf(text.charAt(at));
                if (simple >= 0) {
                    next = ESCAPED.charAt(simple);
                    at++;
                } else if (text.charAt(at) == 'u' && hasHexDigits(text, at + 1)) {
                    next = (char) HexFormat.fromHexDigits(text, at + 1, at + 1 + HEX_DIGITS);
                    at += 1 + HEX_DIGITS;
                }
            }
            result.append(next);
        }
        return result.toString();
    }

    private static boolean hasHexDigits(String text, int from) {
        for (int at = from; at < from + HEX_DIGITS; at++) {
            if (at >= text.length() || !HexFormat.isHexDigit(text.charAt(at))) {
                return false;
            }
        }
        return true;
    }

    /** Removes the whitespace outside of strings. */
    static String compact(String text) {
        StringBuilder result = new StringBuilder(text.length());
        boolean inString = false;
        boolean isEscaped = false;
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            if (inString || " \t\r\n".indexOf(next) < 0) {
                result.append(next);
            }
            inString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }
        return result.toString();
    }
}
