package io.millrace.testing;

import java.util.ArrayList;
import java.util.List;

/** The skips that do not fail a strict build, as listed in {@code .ci/allowed-skips.txt}. */
final class AllowedSkips {

    private final List<String> messages;

    private AllowedSkips(List<String> messages) {
        this.messages = messages;
    }

    /**
     * @param lines each a comment, blank, or {@code part of a skip's message | why that is acceptable}
     * @throws IllegalArgumentException if an entry lacks either half
     */
    static AllowedSkips parse(List<String> lines) {
        List<String> messages = new ArrayList<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] halves = line.split("\\|", 2);
            if (halves.length < 2 || halves[0].isBlank() || halves[1].isBlank()) {
                throw new IllegalArgumentException(
                        "allowed skip \"" + line + "\" is incomplete; write: part of the skip's message | reason");
            }
            messages.add(halves[0].strip());
        }
        return new AllowedSkips(messages);
    }

    /** Only the first line counts: the others may be any program's output. */
    boolean allows(String message) {
        String firstLine = message.lines().findFirst().orElse("");
        return messages.stream().anyMatch(firstLine::contains);
    }
}
