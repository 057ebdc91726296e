package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every setting that docs/reference/configuration.md lists as honoured has a test of its effect in setting-effects.txt. */
class SettingEffectsTest {

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath().normalize();
    private static final Path TABLE = Path.of("src/test/resources/setting-effects.txt");
    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^\\| `([^`]+)`");

    /** @param setting the name with its scope, such as {@code topic retention.ms} */
    private record Row(String setting, String testClass, String method) {}

    private static final Map<String, List<Path>> TEST_CLASSES = new HashMap<>();

    @BeforeAll
    static void findTestClasses() throws IOException {
        for (Path file : TestSources.of(PROJECT)) {
            TEST_CLASSES
                    .computeIfAbsent(file.getFileName().toString().replace(".java", ""), _ -> new ArrayList<>())
                    .add(PROJECT.resolve(file));
        }
    }

    @Test
    void everyDocumentedSettingHasARowAndEveryRowASetting() throws IOException {
        String page = Files.readString(PROJECT.resolve("docs/reference/configuration.md"));
        List<String> documented = Stream.concat(
                        documented(page, "keys", "node"), documented(page, "properties", "topic"))
                .toList();

        assertThat(documented).contains("node listen", "topic retention.ms");
        assertThat(rows().stream().map(Row::setting).distinct())
                .as("%s needs a line 'SCOPE SETTING TestClass#method' for each documented setting", TABLE)
                .containsExactlyInAnyOrderElementsOf(documented);
    }

    @Test
    void everyRowNamesATestThatMentionsItsSetting() throws IOException {
        List<String> problems = new ArrayList<>();
        for (Row row : rows()) {
            List<String> tests = new ArrayList<>();
            for (Path file : TEST_CLASSES.getOrDefault(row.testClass(), List.of())) {
                TestSource.of(Files.readString(file), row.method()).ifPresent(tests::add);
            }
            if (tests.isEmpty()) {
                problems.add(row + ": the test does not exist");
            } else if (tests.stream()
                    .noneMatch(source -> mentions(source, row.setting().split(" ")[1]))) {
                problems.add(row + ": neither the test nor the class members that it uses mention the setting");
            }
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void onlyCodeThatATestUsesCountsAsAMention() {
        String source = """
            class ExampleTest {
                private static final String KEY = "in.constant";

                @BeforeEach
                void start() {
                    set("in.setup");
                }

                @Test
                void first() {
                    // "in.comment"
                    helper("in.body=1", "family.member", "log.retention.ms");
                }

                @Test
                void second() {
                    set("in.other");
                }

                private void helper(String... settings) {
                    set(KEY);
                }
            }
            """;
        String first = TestSource.of(source, "first").orElseThrow();

        assertThat(List.of("in.constant", "in.setup", "in.body", "family.*")).allMatch(key -> mentions(first, key));
        assertThat(List.of("in.comment", "in.other", "retention.ms", "log.retention", "helper"))
                .noneMatch(key -> mentions(first, key));
        assertThat(TestSource.of(source, "helper")).isEmpty();
        assertThat(TestSource.of(source, "absent")).isEmpty();
    }

    /** Matches the whole name inside a string. A name that ends in a star matches every name with that prefix. */
    private static boolean mentions(String source, String key) {
        String name = key.endsWith("*")
                ? Pattern.quote(key.substring(0, key.length() - 1)) + "\\w"
                : Pattern.quote(key) + "[\"=,]";
        return Pattern.compile("([\" ]|--set=)" + name).matcher(source).find();
    }

    private static Stream<String> documented(String page, String table, String scope) {
        int from = page.indexOf("<!-- " + table + ":");
        return DOCUMENTED
                .matcher(page.substring(from, page.indexOf("<!-- end -->", from)))
                .results()
                .map(match -> scope + " " + match.group(1));
    }

    private static List<Row> rows() throws IOException {
        return Files.readAllLines(TABLE).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> {
                    String[] words = line.strip().split("\\s+|#", -1);
                    assertThat(words).as("SCOPE SETTING TestClass#method").hasSize(4);
                    return new Row(words[0] + " " + words[1], words[2], words[3]);
                })
                .toList();
    }
}
