package io.millrace.console.data;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;

/**
 * A record search by exact key, by substring, or both. It matches what the console displays as well as the stored
 * bytes. Immutable.
 */
final class RecordFilter {

    /** JSON inside a JSON string is escaped once more, as in a captured {@code json} column. */
    private static final int MAX_ESCAPE_DEPTH = 3;

    private final String key;
    private final byte[] keyBytes;
    private final String compactKey;
    /** Null unless the key is an integer. */
    private final Long keyNumber;
    /** Case-folded, in composed and decomposed Unicode; empty for any text. */
    private final List<String> texts;
    /** Whether the text spans JSON tokens, so that the whitespace between them must not matter. */
    private final boolean spansTokens;

    /** @param key empty to match any key; likewise {@code text} */
    RecordFilter(String key, String text) {
        this.key = key;
        this.keyBytes = key.getBytes(StandardCharsets.UTF_8);
        this.compactKey = JsonText.unescaped(JsonText.compact(key));
        this.keyNumber = number(key);
        this.spansTokens = text.contains("\":");
        this.texts = text.isEmpty()
                ? List.of()
                : Stream.of(text, spansTokens ? JsonText.compact(text) : text)
                        .flatMap(variant -> Stream.of(
                                variant,
                                Normalizer.normalize(variant, Normalizer.Form.NFC),
                                Normalizer.normalize(variant, Normalizer.Form.NFD)))
                        .map(RecordFilter::foldCase)
                        .distinct()
                        .toList();
    }

    private static Long number(String text) {
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException _) {
            return null;
        }
    }

    boolean hasKey() {
        return !key.isEmpty();
    }

    boolean hasText() {
        return !texts.isEmpty();
    }

    /**
     * Matches the whole key, case-sensitively: as a string, as a JSON string without its quotes, as JSON ignoring
     * whitespace, or as a big-endian int or long.
     */
    boolean matchesKey(byte[] stored) {
        if (!hasKey() || Arrays.equals(stored, keyBytes)) {
            return true;
        }
        if (stored == null || stored.length == 0) {
            return false;
        }
        if (keyNumber != null && isNumber(stored, keyNumber)) {
            return true;
        }
        if (stored[0] != '"' && stored[0] != '{' && stored[0] != '[') {
            return false;
        }
        String json = JsonText.unescaped(JsonText.compact(new String(stored, StandardCharsets.UTF_8)));
        return json.equals(compactKey) || json.equals('"' + key + '"');
    }

    private static boolean isNumber(byte[] stored, long number) {
        return switch (stored.length) {
            case Integer.BYTES -> ByteBuffer.wrap(stored).getInt() == number;
            case Long.BYTES -> ByteBuffer.wrap(stored).getLong() == number;
            default -> false;
        };
    }

    /** Whether a key or value contains the text, ignoring case and JSON escapes. */
    boolean matchesText(byte[] stored) {
        return !hasText() || (stored != null && contains(new String(stored, StandardCharsets.UTF_8)));
    }

    /** Whether the text is in the name or the value of a header. */
    boolean matchesText(Iterable<Header> headers) {
        for (Header header : headers) {
            if (contains(header.key()) || matchesText(header.value())) {
                return true;
            }
        }
        return !hasText();
    }

    private boolean contains(String stored) {
        return containsAtAnyDepth(stored) || (spansTokens && containsAtAnyDepth(JsonText.compact(stored)));
    }

    private boolean containsAtAnyDepth(String stored) {
        String level = stored;
        for (int depth = 0; depth <= MAX_ESCAPE_DEPTH; depth++) {
            String folded = foldCase(level);
            if (texts.stream().anyMatch(folded::contains)) {
                return true;
            }
            String next = JsonText.unescaped(level);
            if (next.length() == level.length()) {
                break;
            }
            level = next;
        }
        return false;
    }

    /** Folds to upper case, because Greek lower case depends on position. Replaces two irregular capitals first. */
    private static String foldCase(String text) {
        return text.replace('İ', 'I').replace('ẞ', 'ß').toUpperCase(Locale.ROOT);
    }
}
