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
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Compares the product's dependence on the internals of Kafka and Debezium with a committed list. The list shows what
 * to check in an upgrade, and it makes every new dependence visible in a review. It has three kinds of line:
 *
 * <ul>
 *   <li>{@code imports MODULE NAME}: a class of an internal package, or a Kafka package that is not published API.
 *   <li>{@code places MODULE CLASS}: a class in a package of Kafka or Debezium.
 *   <li>{@code reflects MODULE CLASS}: a class that overrides access checks, or that looks up code by name and
 *       refers to Kafka or Debezium.
 * </ul>
 */
class UpstreamUsageTest {

    private static final Path ROOT = Path.of("..", "..", "..");
    private static final Path LIST = Path.of("src/test/resources/upstream-usage.txt");
    private static final String UPDATE = "upstream.update";
    private static final Set<String> SKIPPED_DIRECTORIES = Set.of("target", "test", "tests", ".git");

    private static final Pattern MAIN_SOURCE = Pattern.compile("(.+)/src/main/java/(.+)\\.java");
    private static final Pattern UPSTREAM = Pattern.compile("org\\.apache\\.kafka\\.|io\\.debezium\\.");
    private static final Pattern COMMENT_OR_LITERAL = Pattern.compile(
            "(?s)/\\*.*?\\*/|//[^\\n]*|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'");
    private static final Pattern UPSTREAM_CLASS =
            Pattern.compile("((?:org\\.apache\\.kafka|io\\.debezium)(?:\\.[a-z]\\w*)*)\\.([A-Z]\\w*|\\*)");
    private static final Pattern LISTED_BY_CLASS = Pattern.compile("io\\.debezium.*|.*\\.internals?(\\..*)?");
    /** The packages in Kafka's published Javadoc, and those of the artifact debezium-api. */
    private static final Pattern PUBLIC_API = Pattern.compile("(?!.*\\.internal)(io\\.debezium\\.(engine|spi).*"
            + "|org\\.apache\\.kafka\\.(streams.*|clients\\.(admin|consumer|producer)"
            + "|connect\\.(components|connector|data|errors|header|sink|source|storage|transforms).*"
            + "|common(\\.(acl|config|config\\.provider|errors|header|metrics|quota|resource|serialization"
            + "|security\\.(auth|oauthbearer|plain|scram)))?))");

    private static final Pattern ACCESS_OVERRIDE =
            Pattern.compile("\\b(setAccessible|trySetAccessible|privateLookupIn)\\(");
    private static final Pattern LOOKUP_BY_NAME =
            Pattern.compile("Class\\.forName\\(|\\.(loadClass|get(Declared)?(Method|Field))\\(");

    @Test
    void theListMatchesTheSources() throws IOException {
        SortedSet<String> actual = scan();
        if (Boolean.getBoolean(UPDATE)) {
            Files.write(LIST, actual);
        }
        List<String> listed = Files.readAllLines(LIST);
        List<String> differences = new ArrayList<>();
        actual.stream().filter(line -> !listed.contains(line)).forEach(line -> differences.add("new: " + line));
        listed.stream().filter(line -> !actual.contains(line)).forEach(line -> differences.add("unused: " + line));
        assertThat(differences)
                .as(
                        "dependence on the internals of Kafka and Debezium; prefer their public API, test each new "
                                + "reflective lookup in its module, then rewrite %s by running this test with -D%s=true",
                        LIST.getFileName(), UPDATE)
                .isEmpty();
    }

    @Test
    void eachKindOfUseIsFound() {
        String source = """
            import org.apache.kafka.clients.producer.Producer;
            import org.apache.kafka.common.requests.FetchRequest;
            import static io.debezium.util.Strings.join;
            // org.apache.kafka.common.internals.InComment
            class Sample extends org.apache.kafka.streams.state.internals.RocksDBStore {
                Object type = Class.forName("org.apache.kafka.common.internals.InString");
            }\
            """;

        assertThat(usesIn("module", "io.debezium.Sample", source))
                .containsExactly(
                        "imports module io.debezium.util.Strings",
                        "imports module org.apache.kafka.common.requests.*",
                        "imports module org.apache.kafka.streams.state.internals.RocksDBStore",
                        "places module io.debezium.Sample",
                        "reflects module io.debezium.Sample");
    }

    private static SortedSet<String> scan() throws IOException {
        SortedSet<String> uses = new TreeSet<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                boolean skipped = !directory.toString().contains("/src/main/")
                        && SKIPPED_DIRECTORIES.contains(directory.getFileName().toString());
                return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Matcher path = MAIN_SOURCE.matcher(ROOT.relativize(file).toString());
                if (path.matches() && !file.endsWith("package-info.java")) {
                    uses.addAll(usesIn(path.group(1), path.group(2).replace('/', '.'), Files.readString(file)));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return uses;
    }

    private static List<String> usesIn(String module, String className, String source) {
        SortedSet<String> uses = new TreeSet<>();
        String code = COMMENT_OR_LITERAL.matcher(source).replaceAll(" ");
        UPSTREAM_CLASS
                .matcher(code)
                .results()
                .filter(use -> !PUBLIC_API.matcher(use.group(1)).matches())
                .map(use -> LISTED_BY_CLASS.matcher(use.group(1)).matches() ? use.group() : use.group(1) + ".*")
                .forEach(name -> uses.add("imports " + module + " " + name));
        if (UPSTREAM.matcher(className).lookingAt()) {
            uses.add("places " + module + " " + className);
        }
        boolean looksUpUpstream =
                LOOKUP_BY_NAME.matcher(code).find() && UPSTREAM.matcher(source).find();
        if (looksUpUpstream || ACCESS_OVERRIDE.matcher(code).find()) {
            uses.add("reflects " + module + " " + className);
        }
        return List.copyOf(uses);
    }
}
