package io.millrace.itest.support;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command that a documentation page shows.
 *
 * @param command one or more lines
 * @param printed the output that the page shows, in which {@code ...} and times of day match anything; null if the
 *     page shows no output
 */
public record PageExample(String command, String printed) {

    private static final String PROMPT = "$ ";
    private static final Pattern ANYTHING = Pattern.compile("\\.\\.\\.|\\d\\d:\\d\\d:\\d\\d\\.\\d+");

    /** Returns the examples of all command blocks. */
    public static List<PageExample> of(String page) {
        return PageBlock.of(page).stream()
                .filter(PageBlock::isCommands)
                .flatMap(block -> of(block).stream())
                .toList();
    }

    /** Returns each command that follows a prompt, or the whole block if it has no prompt. */
    public static List<PageExample> of(PageBlock block) {
        if (block.text().lines().noneMatch(line -> line.startsWith(PROMPT))) {
            return List.of(new PageExample(block.text().strip(), null));
        }
        List<PageExample> examples = new ArrayList<>();
        for (String shown : Pattern.compile("(?m)^\\$ ").split(block.text())) {
            if (!shown.isEmpty()) {
                String[] parts = shown.split("(?<!\\\\)\\n", 2);
                examples.add(new PageExample(parts[0], parts[1].strip()));
            }
        }
        return examples;
    }

    public boolean prints(String output) {
        String expected =
                Stream.of(ANYTHING.split(printed, -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        return Pattern.compile(expected, Pattern.DOTALL).matcher(output.strip()).matches();
    }
}
