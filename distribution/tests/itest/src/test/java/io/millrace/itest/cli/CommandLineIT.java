package io.millrace.itest.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageExample;
import io.millrace.itest.support.UserRepository;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every command does what its documentation page says. The *PagesIT classes cover the other pages. */
@Timeout(600)
@Order(3)
@Tag(Suite.COMPAT)
class CommandLineIT {

    private static final Path PROJECT = Path.of("..", "..", "..");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    /** Examples for the commands that the page leaves to {@code --help}. They run after the page's examples. */
    private static final String EXTRA_EXAMPLES = """
        ```
        $ millrace topic delete orders
        deleted orders
        $ millrace mirror list
        NAME  STATE...
        $ millrace mirror cancel east 2>&1 || millrace mirror failback east 2>&1 || millrace mirror delete east 2>&1 || true
        millrace: mirror east does not exist
        millrace: mirror east does not exist
        millrace: mirror east does not exist
        $ millrace connector types
        ...org.apache.kafka.connect.file.FileStreamSourceConnector  source...
        $ millrace connector create more connector.class=FileStreamSource file=notes.txt topic=more
        created more
        $ millrace connector pause more
        pausing more
        $ millrace connector restart more --json
        {"name":"more","restarting":true}
        $ millrace connector status more
        more: ...
        $ millrace job create words WordCount
        created words...
        $ millrace job restart words
        restarting words
        $ millrace job list
        NAME ...words ...
        $ millrace plugin list --json
        [ {...connect-file...} ]
        $ millrace plugin events
        ...connect-file 4.3.1: done...
        $ echo '"int"' > count.avsc; millrace schema register counts-value count.avsc
        version 1 of counts-value has the id 1
        $ millrace schema check counts-value count.avsc
        compatible with counts-value
        $ millrace schema list
        SUBJECT ...counts-value ...
        $ millrace schema show counts-value
        "int"
        $ millrace schema delete counts-value
        deleted counts-value
        $ millrace schema import --help
        Usage: millrace schema import ...
        $ millrace sql -c 'SELECT 6 * 7 AS answer'
        ...42...
        $ . <(millrace completion bash); complete -p millrace
        complete -o default -F _complete_millrace millrace
        $ millrace version
        Millrace ...
        ```
        """;
    /** Commands that other tests cover. */
    private static final String TESTED_ELSEWHERE =
            "start|stop|status|backup|restore|job run|capture.*|copy.*|cluster.*|secure|user.*|acl.*|demo|help|plugin"
                    + " (new|install|update|rollback|history|remove|leaks|key|sign)|connector|job|group|topic|plugin"
                    + "|mirror( (create|cutover|failover|resync|status|update|verify))?";

    private static final Pattern COMPLETION_FUNCTION = Pattern.compile("(?m)^function _picocli_millrace_(\\w+)\\(");

    @TempDir
    private Path directory;

    @BeforeEach
    void installCommand() throws IOException {
        Path command = Files.writeString(directory.resolve("millrace"), """
            #!/bin/sh
            exec '%s/bin/millrace' "$@"
            """.formatted(Millrace.home()));
        assertThat(command.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void everyExampleOfTheCommandsPageDoesWhatThePageShows() throws Exception {
        Files.writeString(directory.resolve("client.properties"), "security.protocol=PLAINTEXT\n");
        packWordCount();
        try (Millrace millrace = Millrace.start(directory.resolve("data"));
                UserRepository repository = UserRepository.start(directory)) {
            repository.publish(
                    "org.apache.kafka", "connect-file", "4.3.1", Path.of("target", "plugins", "connect-file.jar"));
            Map<String, String> environment = Map.of("localhost:9092", millrace.bootstrap());
            List<PageExample> examples = new ArrayList<>(
                    PageExample.of(Files.readString(PROJECT.resolve("docs/reference/command-line.md"))));
            examples.addAll(PageExample.of(EXTRA_EXAMPLES));
            run(examples, repository.environment(), environment);
            assertThat(commands())
                    .isNotEmpty()
                    .allSatisfy(command -> assertThat(examples)
                            .extracting(PageExample::command)
                            .anyMatch(example -> example.contains("millrace " + command + " ")
                                    || example.endsWith("millrace " + command)));
        }
    }

    /** Lists the commands that need an example, taken from the shell completion script. */
    private List<String> commands() throws IOException, InterruptedException {
        return COMPLETION_FUNCTION
                .matcher(Millrace.command(TIMEOUT, "completion", "bash").output())
                .results()
                .map(found -> found.group(1).replace('_', ' '))
                .filter(command -> !command.matches(TESTED_ELSEWHERE))
                .toList();
    }

    /** @param replacements maps text on the page to its value in this test */
    private void run(List<PageExample> examples, Map<String, String> environment, Map<String, String> replacements)
            throws Exception {
        assertThat(examples).isNotEmpty();
        for (PageExample example : examples) {
            String command = example.command();
            for (Map.Entry<String, String> replacement : replacements.entrySet()) {
                command = command.replace(replacement.getKey(), replacement.getValue());
            }
            Path output = directory.resolve("output");
            Path errors = directory.resolve("errors");
            ProcessBuilder builder = new ProcessBuilder("bash", "-e", "-o", "pipefail", "-c", command)
                    .directory(directory.toFile())
                    .redirectOutput(output.toFile())
                    .redirectError(errors.toFile());
            builder.environment().putAll(environment());
            builder.environment().putAll(environment);
            Process process = builder.start();
            process.getOutputStream().close();
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s exits", command)
                    .isTrue();
            boolean succeeded = process.exitValue() == 0;
            String printed = Files.readString(succeeded ? output : errors, StandardCharsets.UTF_8);
            if (example.printed() == null || example.printed().equals("...")) {
                assertThat(succeeded).as("%s: %s", command, printed).isTrue();
            } else {
                assertThat(example.prints(printed))
                        .as("%s%nprints%n%s%nand not%n%s", command, printed, example.printed())
                        .isTrue();
            }
        }
    }

    private Map<String, String> environment() {
        return Map.of(
                "PATH",
                directory + ":" + System.getenv("PATH"),
                "XDG_STATE_HOME",
                directory.resolve("state").toString(),
                "MILLRACE_URL",
                "",
                "MILLRACE_DATA",
                "");
    }

    /** Builds the job class on the page about stream jobs. */
    private void packWordCount() throws IOException {
        String page = Files.readString(PROJECT.resolve("docs/build/streams.md"));
        String source = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL)
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains("class WordCount "))
                .findFirst()
                .orElseThrow();
        Files.writeString(directory.resolve("WordCount.java"), source);
        tool("javac", "-d", "classes", "-cp", System.getProperty("java.class.path"), "WordCount.java");
        tool("jar", "--create", "--file", "wordcount-1.0.0.jar", "-C", "classes", ".");
    }

    private void tool(String name, String... arguments) {
        String[] resolved = Stream.of(arguments)
                .map(word -> word.matches("classes|.*\\.java|wordcount.*")
                        ? directory.resolve(word).toString()
                        : word)
                .toArray(String[]::new);
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, resolved))
                .isZero();
    }
}
