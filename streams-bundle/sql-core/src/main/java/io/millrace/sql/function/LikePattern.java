package io.millrace.sql.function;

import io.millrace.sql.type.SqlState;
import java.util.stream.IntStream;

/** A compiled pattern of LIKE, with a backslash as its escape character. */
final class LikePattern {

    private static final int ANY_STRING = -1;
    private static final int ANY_CHARACTER = -2;
    private static final int LONG_ATTEMPT = 16;

    private final int[] items;

    LikePattern(String pattern) {
        IntStream.Builder builder = IntStream.builder();
        boolean escaped = false;
        for (int c : pattern.codePoints().toArray()) {
            if (escaped || (c != '\\' && c != '%' && c != '_')) {
                builder.add(c);
            } else if (c != '\\') {
                builder.add(c == '%' ? ANY_STRING : ANY_CHARACTER);
            }
            escaped = !escaped && c == '\\';
        }
        if (escaped) {
            throw SqlState.INVALID_ESCAPE_SEQUENCE.error("LIKE pattern must not end with escape character");
        }
        items = builder.build().toArray();
    }

    /** Only the latest {@code %} is ever retried, so the time is at most the product of the lengths. */
    boolean matches(String text) {
        int item = 0;
        int at = 0;
        int retryItem = -1;
        int retryAt = 0;
        while (at < text.length()) {
            int c = text.codePointAt(at);
            if (item < items.length && items[item] == ANY_STRING) {
                retryItem = ++item;
                retryAt = at;
            } else if (item < items.length && (items[item] == c || items[item] == ANY_CHARACTER)) {
                item++;
                at += Character.charCount(c);
            } else if (retryItem < 0) {
                return false;
            } else {
                if (item - retryItem > LONG_ATTEMPT) {
                    Checkpoint.pass();
                }
                retryAt = text.offsetByCodePoints(retryAt, 1);
                item = retryItem;
                at = retryAt;
            }
        }
        while (item < items.length && items[item] == ANY_STRING) {
            item++;
        }
        return item == items.length;
    }
}
