package io.millrace.itest.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageBlock;
import io.millrace.itest.support.PageExample;
import io.millrace.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs the commands of documentation pages in order, in one shell per page. The shell has this machine's programs,
 * {@code millrace} and Kafka's tools. Nodes get free ports instead of the default ones, and {@link #close} kills them.
 */
final class PageReader implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Pattern STARTED = Pattern.compile("as process (\\d+);");
    /** A failing command ends its block but not the page, so that one run reports all broken examples. */
    private static final String PREAMBLE = """
        set -E -o pipefail
        trap '[ -z "$FUNCNAME" ] || return 1' ERR
        curl() { command curl --fail-with-body -sS "$@"; }
        """;

    private static final String COMMANDS = "reader-commands.sh";

    private final Path home;
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, String> replacements = new HashMap<>();
    private final List<String> failures = new ArrayList<>();
    private int pages;

    /** @param home the directory for this reader's settings and for the list of the nodes that it started */
    PageReader(Path home) throws IOException {
        this.home = home;
        Path commands = Files.createDirectories(home.resolve("commands"));
        String kafka = Integer.toString(Millrace.freePort());
        String http = Integer.toString(Millrace.freePort());
        replacements.put("localhost:9092", "localhost:" + kafka);
        replacements.put("127.0.0.1:9092", "127.0.0.1:" + kafka);
        replacements.put("localhost:8083", "localhost:" + http);
        Path java = Path.of(System.getProperty("java.home"), "bin");
        environment.putAll(Map.of(
                "PATH",
                commands + ":" + java + ":" + System.getenv("PATH"),
                "XDG_STATE_HOME",
                home.resolve("state").toString(),
                "MILLRACE_URL",
                "",
                "MILLRACE_DATA",
                "",
                "KAFKA_PORT",
                kafka,
                "HTTP_PORT",
                http,
                "MILLRACE_HOME",
                Millrace.home().toString(),
                "READER",
                home.toString(),
                "JAVA",
                java.resolve("java").toString()));
        environment.put(
                "KAFKA_LIBS",
                Path.of(System.getProperty("kafka.peer.libs"))
                        .toAbsolutePath()
                        .normalize()
                        .toString());
        Path script = commands.resolve(COMMANDS);
        try (var text = PageReader.class.getResourceAsStream(COMMANDS)) {
            Files.copy(text, script);
        }
        assertThat(script.toFile().setExecutable(true)).isTrue();
        for (String name : List.of(
                "millrace",
                "kafka-acls",
                "kafka-cluster",
                "kafka-configs",
                "kafka-console-producer",
                "kafka-consumer-groups",
                "kafka-delegation-tokens",
                "kafka-features",
                "kafka-leader-election",
                "kafka-log-dirs",
                "kafka-metadata-quorum",
                "kafka-reassign-partitions",
                "kafka-topics",
                "kafka-transactions")) {
            Files.createSymbolicLink(commands.resolve(name), script);
            Files.createSymbolicLink(commands.resolve(name + ".sh"), script);
        }
    }

    /** Replaces text on the page, such as the address of an example server, with its value in this test. */
    PageReader where(String original, String replacement) {
        replacements.put(original, replacement);
        return this;
    }

    /** Adds environment variables. */
    PageReader with(Map<String, String> variables) {
        environment.putAll(variables);
        return this;
    }

    /** Returns the bootstrap address of the node that the examples started. */
    String bootstrap() {
        return replacements.get("localhost:9092");
    }

    private String substitute(String text) {
        // Longest first, because one text may be a prefix of another.
        String result = text;
        for (String original : replacements.keySet().stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            result = result.replace(original, replacements.get(original));
        }
        return result;
    }

    /**
     * Runs all examples of a page.
     *
     * @param page a path, optionally followed by {@code #} and a heading to run only the examples up to the next one
     * @param directory the working directory
     * @param overrides maps the start of a block to a script that runs instead of the block, or before it if the script
     *     ends with a plus; a script that is only a comment skips the block
     */
    void read(String page, Path directory, Map<String, String> overrides) throws IOException, InterruptedException {
        Path notes = Files.createDirectories(home.resolve("notes-" + pages++));
        Files.createDirectories(directory);
        if (Files.notExists(directory.resolve("millrace"))) {
            Files.createSymbolicLink(directory.resolve("millrace"), home.resolve("commands/millrace"));
        }
        StringBuilder script = new StringBuilder(PREAMBLE);
        List<ExampleRun> runs = new ArrayList<>();
        Set<String> matched = new HashSet<>();
        for (PageBlock block : blocks(page)) {
            String text = substitute(block.text());
            String prefix = overrides.keySet().stream()
                    .filter(block.text()::startsWith)
                    .max(Comparator.comparingInt(String::length))
                    .orElse(null);
            String override = prefix == null ? null : overrides.get(prefix);
            matched.add(prefix);
            if (!block.file().isEmpty()) {
                Files.writeString(directory.resolve(block.file()), text);
            }
            if (override != null) {
                Path file = Files.writeString(notes.resolve("block-" + block.line()), text);
                add(
                        runs,
                        script,
                        notes,
                        page,
                        block,
                        new PageExample(
                                "BLOCK='" + file + "'\n" + substitute(override.replaceFirst("\\+$", "")), null));
            }
            if (override == null || override.endsWith("+")) {
                assertThat(block.isCommands() || !block.file().isEmpty())
                        .as(
                                "%s:%d: a %s block needs a file name before it, or an override",
                                page, block.line(), block.language())
                        .isTrue();
                if (block.isCommands()) {
                    for (PageExample example : PageExample.of(new PageBlock(block.line(), "", text, ""))) {
                        add(runs, script, notes, page, block, example);
                    }
                }
            }
        }
        assertThat(matched).as("blocks of %s", page).containsAll(overrides.keySet());
        Path file = Files.writeString(notes.resolve("script"), script);
        ProcessBuilder shell = new ProcessBuilder("bash", file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(notes.resolve("shell").toFile());
        shell.environment().putAll(environment);
        Process process = shell.start();
        process.getOutputStream().close();
        boolean finished = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        // After a timeout these can include a node that has not printed its process ID yet.
        List<ProcessHandle> unfinished = process.descendants().toList();
        process.destroyForcibly();
        unfinished.forEach(ProcessHandle::destroyForcibly);
        for (ExampleRun run : runs) {
            run.failure(finished).ifPresent(failures::add);
        }
    }

    private static List<PageBlock> blocks(String page) throws IOException {
        String[] pathAndHeading = page.split("#", 2);
        String text = Files.readString(PageFixtures.PROJECT.resolve(pathAndHeading[0]));
        if (pathAndHeading.length == 1) {
            return PageBlock.of(text);
        }
        int start = text.indexOf("## " + pathAndHeading[1] + "\n");
        assertThat(start).as("the position of %s", page).isNotNegative();
        int end = (text + "\n##").indexOf("\n##", start);
        // Blank lines keep the line numbers.
        return PageBlock.of(text.substring(0, start).replaceAll(".", "") + text.substring(start, end));
    }

    /** Reports all failures since the last call at once, so that they can be fixed in one pass. */
    void assertAllExamplesPassed() {
        List<String> reported = List.copyOf(failures);
        failures.clear();
        assertThat(reported)
                .as("examples that do not behave as their pages say")
                .isEmpty();
    }

    private static void add(
            List<ExampleRun> runs,
            StringBuilder script,
            Path notes,
            String page,
            PageBlock block,
            PageExample example) {
        ExampleRun run =
                new ExampleRun(page + ":" + block.line(), example, notes.resolve(Integer.toString(runs.size())));
        runs.add(run);
        script.append("example() {\n")
                .append(example.command())
                .append("\n}\nexample > ")
                .append(run.output())
                .append(" 2> ")
                .append(run.errors())
                .append(" < /dev/null\necho $? > ")
                .append(run.code())
                .append("\nLAST=")
                .append(run.output())
                .append('\n');
    }

    /** One example and the files that hold its result. */
    private record ExampleRun(String location, PageExample example, Path notes) {

        Path output() {
            return notes.resolveSibling(notes.getFileName() + ".out");
        }

        Path errors() {
            return notes.resolveSibling(notes.getFileName() + ".err");
        }

        Path code() {
            return notes.resolveSibling(notes.getFileName() + ".code");
        }

        Optional<String> failure(boolean finished) throws IOException {
            String printed = Files.exists(output()) ? Files.readString(output()) : "";
            String errors = Files.exists(errors()) ? Files.readString(errors()) : "";
            String code = Files.exists(code()) ? Files.readString(code()).strip() : "";
            // The output on the page may be an error message, or a finding that also makes the command fail.
            boolean isAsShown = example.printed() == null
                    ? code.equals("0")
                    : !code.isEmpty() && example.prints(code.equals("0") || errors.isEmpty() ? printed : errors);
            return isAsShown
                    ? Optional.empty()
                    : Optional.of("%n%s: %s%n%s%n%s%n%s"
                            .formatted(
                                    location,
                                    example.command(),
                                    code.isEmpty()
                                            ? finished ? "was not reached" : "did not finish"
                                            : "exits with code " + code + " and prints",
                                    printed,
                                    errors));
        }
    }

    /** Waits until the nodes have exited, because their directories are deleted next. */
    @Override
    public void close() throws IOException {
        List<ProcessHandle> nodes = new ArrayList<>();
        for (Path output : LiveFiles.under(home).stream()
                .filter(file -> file.toString().endsWith(".out"))
                .toList()) {
            for (MatchResult started :
                    STARTED.matcher(Files.readString(output)).results().toList()) {
                ProcessHandle.of(Long.parseLong(started.group(1))).ifPresent(nodes::add);
            }
        }
        nodes.forEach(ProcessHandle::destroyForcibly);
        nodes.forEach(node -> node.onExit().join());
    }
}
