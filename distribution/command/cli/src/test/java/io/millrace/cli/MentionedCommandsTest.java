package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Checks that the commands and options mentioned in the docs' prose and in the product's messages exist. Code blocks
 * are run by the {@code *PagesIT} classes.
 */
class MentionedCommandsTest {

    private static final Path PROJECT = Path.of("..", "..", "..");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```.*?^```$");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern COMMAND = Pattern.compile("(?:^|[\\s(/])millrace ([a-z][^)]*)");
    private static final Pattern NUMBER_PLACEHOLDER = Pattern.compile("\\b(?:ID|N)\\b");
    /** A command quoted in a message. A concatenated expression in it counts as one argument. */
    private static final Pattern QUOTED_COMMAND = Pattern.compile("'(millrace [^'\\n]*)'");
    /** Options of Kafka's tools and users' programs, which the docs also mention, and of the demo, which parses its own. */
    private static final Set<String> FOREIGN = Set.of(
            "--add-opens",
            "--entity-type",
            "--expire",
            "--throttle",
            "--verify",
            "--token",
            "--swap",
            "--kafka-streams",
            "--postgres",
            "--nodes",
            "--rate",
            "--seconds",
            "--kill");

    /** Shared, because building the command model takes far longer than parsing with it. */
    private static final CommandLine PARSER = collectErrors(new CommandLine(new Main()));

    private static Stream<String> read(String directory, Predicate<String> file) throws IOException {
        try (Stream<Path> files =
                Files.walk(PROJECT.resolve(directory), directory.equals(".") ? 1 : Integer.MAX_VALUE)) {
            return files
                    .filter(path -> file.test(path.toString()))
                    .map(path -> {
                        try {
                            return Files.readString(path);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .toList()
                    .stream();
        }
    }

    /** Returns the inline code spans of the docs, with line breaks replaced by spaces. */
    private static List<String> code() throws IOException {
        return Stream.concat(read(".", name -> name.endsWith(".md")), read("docs", name -> name.endsWith(".md")))
                .map(page -> BLOCK.matcher(page).replaceAll(""))
                .flatMap(page -> CODE.matcher(page).results())
                .map(found -> found.group(1).replaceAll("\\s+", " "))
                .toList();
    }

    /** @return the parse errors, except for missing parameters, which prose may omit; empty if there are none */
    private static String parseErrors(String arguments) {
        String[] words = NUMBER_PLACEHOLDER.matcher(arguments).replaceAll("1").split(" ");
        return Stream.iterate(PARSER.parseArgs(words), Objects::nonNull, ParseResult::subcommand)
                .map(ParseResult::errors)
                .flatMap(List::stream)
                .filter(error -> !(error instanceof MissingParameterException))
                .map(Exception::getMessage)
                .collect(Collectors.joining(", "));
    }

    private static CommandLine collectErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(MentionedCommandsTest::collectErrors);
        return command;
    }

    private static List<String> invalidCommands(Stream<String> commands) {
        List<String> found = commands.flatMap(code -> COMMAND.matcher(code).results())
                .map(command -> command.group(1))
                .distinct()
                .toList();
        assertThat(found).hasSizeGreaterThan(10);
        return found.stream()
                .filter(arguments -> !parseErrors(arguments).isEmpty())
                .map(arguments -> "millrace " + arguments + ": " + parseErrors(arguments))
                .toList();
    }

    @Test
    void commandsInTheDocsExist() throws IOException {
        assertThat(invalidCommands(code().stream())).isEmpty();
        assertThat(parseErrors("topic lst")).as("an unknown command").isNotEmpty();
        assertThat(parseErrors("topic list --jsn")).as("an unknown option").isNotEmpty();
        assertThat(parseErrors("job delete")).as("a missing parameter").isEmpty();
    }

    @Test
    void commandsInMessagesExist() throws IOException {
        assertThat(invalidCommands(read("", name -> name.contains("/src/main/java/") && name.endsWith(".java"))
                        .flatMap(source -> QUOTED_COMMAND.matcher(source).results())
                        .map(quoted -> quoted.group(1).replaceAll("\" \\+ [^\"]*(\" \\+ |\"|$)|%(1\\$)?s", "NAME"))))
                .isEmpty();
    }

    @Test
    void optionsInTheDocsExist() throws IOException {
        Set<String> options = new TreeSet<>(FOREIGN);
        collect(PARSER, options);
        assertThat(code().stream().filter(code -> code.startsWith("--")).map(code -> code.split("[ =]")[0]))
                .hasSizeGreaterThan(20)
                .isSubsetOf(options);
    }

    private static void collect(CommandLine command, Set<String> options) {
        command.getCommandSpec().options().stream()
                .map(OptionSpec::names)
                .flatMap(Stream::of)
                .forEach(options::add);
        command.getSubcommands().values().forEach(each -> collect(each, options));
    }
}
