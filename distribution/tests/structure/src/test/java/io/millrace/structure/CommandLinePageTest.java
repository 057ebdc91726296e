package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.Main;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The end of docs/reference/command-line.md is the help text of every command. {@code -Dmillrace.docs=write} regenerates
 * it.
 */
class CommandLinePageTest {

    private static final Path PAGE = Path.of("../../../docs/reference/command-line.md");
    private static final String MARKER = "<!-- The rest of this page is written by CommandLinePageTest. -->\n";
    /** An option with the same text in this many commands is described only once. */
    private static final int COMMON = 12;

    @Test
    void thePageHasTheHelpOfEveryCommand() throws IOException, ClassNotFoundException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARKER);
        int start = page.indexOf(MARKER) + MARKER.length();
        String expected = reference();
        assertThat(expected).contains("### millrace schema import\n", "`--kill");

        if ("write".equals(System.getProperty("millrace.docs"))) {
            Files.writeString(PAGE, page.substring(0, start) + expected);
        } else {
            assertThat(page.substring(start))
                    .as("regenerate the page with: ./mvnw -pl distribution/tests/structure -am package"
                            + " -Dtest=CommandLinePageTest -Dsurefire.failIfNoSpecifiedTests=false"
                            + " -Dmillrace.docs=write")
                    .isEqualTo(expected);
        }
    }

    private static String reference() throws IOException, ClassNotFoundException {
        Map<String, CommandSpec> commands = new LinkedHashMap<>();
        addSubcommands("millrace", new CommandLine(new Main()).getCommandSpec(), commands);
        // The demo parses its own options, on its own class path.
        URL[] demoPath = {ReleasedCommandLineTest.demoClasses("runner"), ReleasedCommandLineTest.demoClasses("postgres")
        };
        try (URLClassLoader demo = new URLClassLoader(demoPath, CommandLinePageTest.class.getClassLoader())) {
            commands.put("millrace demo", new CommandLine(demo.loadClass("io.millrace.demo.Demo")).getCommandSpec());
        }
        List<String> common = commands.values().stream()
                .flatMap(CommandLinePageTest::arguments)
                .filter(ArgSpec::isOption)
                .map(CommandLinePageTest::row)
                .collect(Collectors.groupingBy(Function.identity(), LinkedHashMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .filter(row -> row.getValue() >= COMMON)
                .map(Map.Entry::getKey)
                .toList();

        StringBuilder text = new StringBuilder("\n## Commands\n\n| Command | Purpose |\n|---|---|\n");
        commands.forEach((name, command) -> {
            if (name.split(" ").length == 2) {
                String summary = command.usageMessage().description()[0];
                text.append("| [%s](#%s) | %s |\n".formatted(name, name.replace(' ', '-'), prose(summary)));
            }
        });
        text.append("\n### Common options\n").append(table(common));
        commands.forEach((name, command) -> text.append(section(name, command, common)));
        return text.toString();
    }

    private static void addSubcommands(String name, CommandSpec parent, Map<String, CommandSpec> commands) {
        for (CommandLine child : parent.subcommands().values()) {
            CommandSpec command = child.getCommandSpec();
            if (!command.usageMessage().hidden() && !command.helpCommand()) {
                commands.put(name + " " + command.name(), command);
                addSubcommands(name + " " + command.name(), command, commands);
            }
        }
    }

    private static String section(String name, CommandSpec command, List<String> common) {
        UsageMessageSpec usage = command.usageMessage();
        StringBuilder text = new StringBuilder("\n### " + name + "\n");
        text.append(paragraph(usage.description()));
        String parameters = arguments(command)
                .filter(ArgSpec::isPositional)
                .map(CommandLinePageTest::syntax)
                .collect(Collectors.joining(" "));
        if (!parameters.isEmpty()) {
            text.append("\n    " + name + " " + parameters + "\n");
        }
        text.append(table(arguments(command)
                .filter(argument -> argument.isOption() || argument.description().length > 0)
                .map(CommandLinePageTest::row)
                .filter(row -> !common.contains(row))
                .toList()));
        String shared = arguments(command)
                .filter(argument -> common.contains(row(argument)))
                .map(argument -> "`" + ((OptionSpec) argument).longestName() + "`")
                .collect(Collectors.joining(", "));
        if (!shared.isEmpty()) {
            text.append("\n[Common options](#common-options): " + shared + "\n");
        }
        if (!usage.exitCodeList().isEmpty()) {
            text.append("\n| Exit code | Meaning |\n|---|---|\n");
            usage.exitCodeList()
                    .forEach((code, meaning) -> text.append("| %s | %s |\n".formatted(code.strip(), prose(meaning))));
        }
        return text.toString();
    }

    private static Stream<ArgSpec> arguments(CommandSpec command) {
        Stream<OptionSpec> options =
                command.options().stream().filter(option -> !option.usageHelp() && !option.versionHelp());
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .filter(argument -> !argument.hidden());
    }

    private static String syntax(ArgSpec argument) {
        String label = argument.paramLabel();
        if (argument instanceof OptionSpec option) {
            return String.join("`, `", option.names()) + (option.arity().max() == 0 ? "" : " " + label);
        }
        String values = argument.isMultiValue() ? label + "..." : label;
        return argument.arity().min() == 0 ? "[" + values + "]" : values;
    }

    private static String row(ArgSpec argument) {
        String required = argument.isOption() && argument.required() && argument.group() == null ? "Required. " : "";
        return "| `%s` | %s |\n"
                .formatted(
                        syntax(argument).replace("|", "\\|"),
                        prose(required + String.join(" ", argument.description())));
    }

    private static String table(List<String> rows) {
        return rows.isEmpty() ? "" : "\n| Argument | Meaning |\n|---|---|\n" + String.join("", rows);
    }

    private static String paragraph(String... lines) {
        return lines.length == 0 ? "" : "\n" + prose(String.join(" ", lines)) + "\n";
    }

    /** Resolves picocli's format specifiers, and escapes what Markdown would interpret. */
    private static String prose(String help) {
        return help.replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("\\s+", " ")
                .replaceAll("[\\\\*<|]", "\\\\$0")
                .strip();
    }
}
