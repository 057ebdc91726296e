package io.millrace.itest.support;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A code block on a documentation page.
 *
 * @param language empty for commands
 * @param file     the file name given in the preceding lines, or derived from the class; empty if there is none
 */
public record PageBlock(int line, String language, String text, String file) {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");
    private static final Pattern CLASS = Pattern.compile("(?m)^public .*class (\\w+)");
    private static final Pattern FILE = Pattern.compile("`([\\w.-]+\\.(?:go|java|json|mjs|properties|py))`[^`]*\\z");

    public static List<PageBlock> of(String page) {
        List<PageBlock> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(page);
        int end = 0;
        while (block.find()) {
            String before = page.substring(end, block.start());
            Matcher file = FILE.matcher(before.substring(before.stripTrailing().lastIndexOf("\n\n") + 1));
            Matcher type = CLASS.matcher(block.group(2));
            String name = block.group(1).isEmpty()
                    ? ""
                    : type.find() ? type.group(1) + ".java" : file.find() ? file.group(1) : "";
            blocks.add(new PageBlock(
                    (int) page.substring(0, block.start()).lines().count() + 1, block.group(1), block.group(2), name));
            end = block.end();
        }
        return blocks;
    }

    public boolean isCommands() {
        return language.isEmpty();
    }
}
