package io.millrace.sql.type;

/**
 * The whitespace that PostgreSQL allows around the text of a value. {@link String#trim} also removes the other control
 * characters, and {@link String#strip} Unicode's spaces.
 */
final class Whitespace {

    private Whitespace() {}

    static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) {
            start++;
        }
        while (start < end && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }
}
