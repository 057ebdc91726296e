package io.millrace.itest;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a page of the documentation tells people to type.
 *
 * @param command of one or more lines
 * @param printed what follows it on the page, where {@code ...} stands for anything and a time of day for any; null where the page shows commands alone
 */
record PageExample(String command, String printed) {

    private static final String PROMPT = "$ ";
    private static final Pattern ANYTHING = Pattern.compile("\\.\\.\\.|\\d\\d:\\d\\d:\\d\\d\\.\\d+");

    /** Those of all blocks of commands. */
    static List<PageExample> of(String page) {
        return PageBlock.of(page).stream().filter(PageBlock::isCommands).flatMap(block -> of(block).stream()).toList();
    }

    /** Each command after a prompt, or the whole block if it has none. */
    static List<PageExample> of(PageBlock block) {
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

    boolean prints(String output) {
        String expected = Stream.of(ANYTHING.split(printed, -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        return Pattern.compile(expected, Pattern.DOTALL).matcher(output.strip()).matches();
    }
}
