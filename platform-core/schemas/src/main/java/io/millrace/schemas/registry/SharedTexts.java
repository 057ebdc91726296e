package io.millrace.schemas.registry;

import java.util.HashMap;
import java.util.Map;

/** Holds each text once, however many versions have it. Null is not held. Not thread-safe. */
final class SharedTexts {

    private record Entry(String text, int users) {}

    private final Map<String, Entry> entries = new HashMap<>();
    private long bytes;

    /** Returns the heap that a string's characters take. */
    static long bytesOf(String text) {
        return text.length() * (text.chars().allMatch(character -> character <= 0xff) ? 1L : 2L);
    }

    /** Returns the shared instance. */
    String retain(String text) {
        if (text == null) {
            return null;
        }
        Entry entry = entries.merge(text, new Entry(text, 1), (held, _) -> new Entry(held.text(), held.users() + 1));
        bytes += entry.users() == 1 ? bytesOf(text) : 0;
        return entry.text();
    }

    void release(String text) {
        if (text != null
                && entries.computeIfPresent(
                                text, (_, held) -> held.users() == 1 ? null : new Entry(held.text(), held.users() - 1))
                        == null) {
            bytes -= bytesOf(text);
        }
    }

    boolean contains(String text) {
        return entries.containsKey(text);
    }

    long bytes() {
        return bytes;
    }
}
