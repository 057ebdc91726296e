package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every Millrace message that docs/operate/troubleshooting.md quotes occurs in the product's sources, so that users who search
 * the page for a message find it. The quotes are in the first column of the tables headed "Millrace message".
 */
class TroubleshootingPageTest {

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath().normalize();
    private static final Path LAUNCH_SCRIPT = PROJECT.resolve("distribution/assembly/src/main/millrace/bin/millrace");
    private static final String HEADER = "| Millrace message |";
    /** Stands for a variable part of a message. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\.\\.\\.");

    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    @Test
    void everyQuotedMessageIsInTheSources() throws IOException {
        List<String> messages = quotedMessages(Files.readString(PROJECT.resolve("docs/operate/troubleshooting.md")));
        List<String> sources = productStrings();

        assertThat(messages).hasSizeGreaterThan(40);
        assertThat(messages)
                .filteredOn(message -> sources.stream().noneMatch(strings -> occurs(message, strings)))
                .as("messages in docs/operate/troubleshooting.md that the product does not have")
                .isEmpty();
    }

    @Test
    void onlyTheFirstColumnOfMillraceTablesIsChecked() {
        String page = """
            | Millrace message | Fix |
            |---|---|
            | `one`, or `two` | `setting` |

            | Client message | Fix |
            |---|---|
            | `three` | |
            """;

        assertThat(quotedMessages(page)).containsExactly("one", "two");
    }

    @Test
    void aMessageMatchesStringLiteralsButNotComments() {
        String strings = stringsOf("""
            // the disk is missing
            fail("the disk of " + name + " is "
                    + "full");
            """);

        assertThat(occurs("the disk of ... is full", strings)).isTrue();
        assertThat(occurs("the disk of ... is empty", strings)).isFalse();
        assertThat(occurs("the disk is missing", strings)).isFalse();
    }

    private static List<String> quotedMessages(String page) {
        return Stream.of(page.split("\n\n"))
                .filter(paragraph -> paragraph.startsWith(HEADER))
                .flatMap(String::lines)
                .flatMap(row -> CODE.matcher(row.split("\\|")[1]).results())
                .map(code -> code.group(1))
                .toList();
    }

    /** Returns whether one file has all fixed parts of the message. */
    private static boolean occurs(String message, String strings) {
        return PLACEHOLDER.splitAsStream(message).allMatch(strings::contains);
    }

    /** Returns the string literals, one per line, with concatenated literals joined. */
    private static String stringsOf(String source) {
        return LITERAL.matcher(CONCATENATION.matcher(source).replaceAll(""))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"));
    }

    /** Returns the string literals of each source file of the product. */
    private static List<String> productStrings() throws IOException {
        List<String> strings = new ArrayList<>(List.of(stringsOf(Files.readString(LAUNCH_SCRIPT))));
        Files.walkFileTree(PROJECT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = directory.getFileName().toString();
                boolean skip = !directory.equals(PROJECT) && (name.equals("target") || name.startsWith("."));
                return skip ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (file.toString().matches(".*/src/main/java/.*\\.java")) {
                    strings.add(stringsOf(Files.readString(file)));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return strings;
    }
}
