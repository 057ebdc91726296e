package io.millrace.structure;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the text of one test in the source of its class. Relies on members being indented by four spaces. */
final class TestSource {

    /** A member starts after the last line of the previous one. */
    private static final Pattern BETWEEN_MEMBERS = Pattern.compile("(?<=[;{}]\n)\\s*?(?m:^)(?= {4}[\\w@])");

    private static final Pattern COMMENT = Pattern.compile("(?ms)^ *(//.*?|/\\*.*?\\*/)\n");
    private static final Pattern ANNOTATION = Pattern.compile("(?ms)^ {4}@.*?\n(?= {4}\\w)");
    private static final Pattern NAME = Pattern.compile("(\\w+)\\s*[(=;{]");

    private TestSource() {}

    /** Returns the test, the class's setup and all members that they use, without comments, if the test exists. */
    static Optional<String> of(String source, String method) {
        List<String> members =
                List.of(BETWEEN_MEMBERS.split(COMMENT.matcher(source).replaceAll("")));
        Set<String> used = new LinkedHashSet<>();
        members.stream()
                .filter(member -> isTest(member) && name(member).equals(method))
                .forEach(used::add);
        if (used.isEmpty()) {
            return Optional.empty();
        }
        members.stream()
                .filter(member -> member.contains("@BeforeAll") || member.contains("@BeforeEach"))
                .forEach(used::add);
        List<String> helpers = members.stream()
                .filter(member -> member.startsWith("    ") && !isTest(member))
                .toList();
        while (true) {
            String text = String.join("", used);
            Set<String> words = Set.copyOf(Arrays.asList(text.split("\\W+", -1)));
            if (!used.addAll(helpers.stream()
                    .filter(member -> words.contains(name(member)))
                    .toList())) {
                return Optional.of(text);
            }
        }
    }

    private static boolean isTest(String member) {
        return member.contains("    @Test\n") || member.contains("    @ParameterizedTest");
    }

    private static String name(String member) {
        Matcher name = NAME.matcher(ANNOTATION.matcher(member).replaceAll(""));
        return name.find() ? name.group(1) : member;
    }
}
