package io.millrace.itest.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.PageBlock;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each program of docs/start/clients.md against an unsecured and a secured node. The programs share a topic and a group,
 * so each prints its own record only if the one before it has committed its offset.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
class ClientsPageIT {

    private static final Pattern SETTINGS_MARKER = Pattern.compile("(?m)(//|#) Security settings go here\\.$");
    private static final Pattern PASSWORD = Pattern.compile("user shop has the password (\\S+)");
    /** A Python with a recent confluent-kafka, which {@code .ci/install compat} provides. */
    private static final String PYTHON_INTERPRETER = "python-confluent-kafka";

    private static final String DEBIAN_GO_LIBRARIES = "/usr/share/gocode";

    /** A section of the page: the program, its commands, the security settings, and any files that those need. */
    enum Language {
        JAVA("Java", "true"),
        PYTHON("Python", PYTHON_INTERPRETER + " --version"),
        NODE("Node.js", "npm --version"),
        GO("Go", "go version && cd " + DEBIAN_GO_LIBRARIES + "/src/github.com && ls Shopify/sarama xdg-go/scram");

        private final String heading;
        private final String installationCheck;

        Language(String heading, String installationCheck) {
            this.heading = heading;
            this.installationCheck = installationCheck;
        }
    }

    @TempDir
    private static Path directory;

    private static PageReader unsecured;
    private static PageReader secured;

    @BeforeAll
    static void startNodes() throws Exception {
        Path kafka = Files.createDirectories(directory.resolve("kafka"));
        Files.createSymbolicLink(
                kafka.resolve("libs"),
                Path.of(System.getProperty("kafka.peer.libs")).toAbsolutePath());
        List<PageBlock> nodes = section("Prepare a node");

        unsecured = reader("unsecured");
        run(unsecured, directory.resolve("unsecured"), fenced(nodes.getFirst()));

        secured = reader("secured");
        String saveOutput = "```\n{\n" + nodes.getLast().text() + "} | tee output\n```\n";
        run(secured, directory.resolve("secured"), saveOutput);
        Matcher password = PASSWORD.matcher(Files.readString(directory.resolve("secured/output")));
        assertThat(password.find()).as("user add prints the password").isTrue();
        secured.where("PASSWORD", password.group(1));
    }

    @AfterAll
    static void stopNodes() throws IOException {
        try (PageReader _ = unsecured;
                PageReader _ = secured) {
            // Closing a reader stops its node.
        }
    }

    @ParameterizedTest
    @EnumSource
    void theProgramReadsItsOwnRecordWithAndWithoutSecurity(Language language) throws Exception {
        Result check = Result.of(Duration.ofMinutes(1), List.of("sh", "-c", language.installationCheck), Map.of());
        assumeTrue(check.exitCode() == 0, () -> language.heading + " is not installed: " + check.output());
        List<PageBlock> blocks = section(language.heading);
        Path work = Files.createDirectories(directory.resolve(language.name()));
        PageBlock program = blocks.get(0);
        String commands = fenced(blocks.get(1));
        run(unsecured, work, fenced(program) + commands);

        Matcher marker = SETTINGS_MARKER.matcher(fenced(program));
        assertThat(marker.find()).as("the program has a place for the settings").isTrue();
        String securedProgram =
                marker.replaceFirst(Matcher.quoteReplacement(blocks.get(2).text()));
        String moreFiles = blocks.stream().skip(3).map(ClientsPageIT::fenced).collect(Collectors.joining());
        Files.copy(directory.resolve("secured/etc/tls/ca.crt"), work.resolve("ca.crt"));
        run(secured, work, securedProgram + moreFiles + commands);
    }

    /** The Python and Go libraries are already installed. Debian's Sarama has the library's former import path. */
    private static PageReader reader(String name) throws IOException {
        return new PageReader(directory.resolve(name + "-reader"))
                .with(Map.of("KAFKA_HOME", directory.resolve("kafka").toString()))
                .with(Map.of("GO111MODULE", "off", "GOPATH", DEBIAN_GO_LIBRARIES, "CGO_ENABLED", "0"))
                .where("python3 -m venv venv && venv/bin/pip install --quiet confluent-kafka", "true")
                .where("venv/bin/python", PYTHON_INTERPRETER)
                .where("go mod init greetings && go mod tidy", "true")
                .where("github.com/IBM/sarama", "github.com/Shopify/sarama");
    }

    private static List<PageBlock> section(String heading) throws IOException {
        String page = Files.readString(PageFixtures.PROJECT.resolve("docs/start/clients.md"));
        int start = page.indexOf("\n## " + heading + "\n");
        int next = page.indexOf("\n## ", start + 1);
        return PageBlock.of(page.substring(start, next < 0 ? page.length() : next));
    }

    private static String fenced(PageBlock block) {
        return "\n`%s`:\n```%s\n%s```\n".formatted(block.file(), block.language(), block.text());
    }

    private static void run(PageReader reader, Path work, String markdown) throws Exception {
        Path page = Files.writeString(directory.resolve("excerpt.md"), markdown);
        reader.read(page.toString(), work, Map.of());
        reader.assertAllExamplesPassed();
    }
}
