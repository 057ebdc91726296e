package io.millrace.structure;

import com.tngtech.archunit.core.domain.JavaClass;
import io.millrace.cli.Main;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Guards the interface that scripts depend on: commands, aliases, options, parameters, their defaults, and environment
 * variables.
 */
class ReleasedCommandLineTest {

    private static final Path SCRIPT = Path.of("../../assembly/src/main/millrace/bin/millrace");
    private static final Pattern SCRIPT_COMMAND = Pattern.compile("\"\\$(?:1|\\{1:-})\" = ([a-z][a-z-]*)");
    private static final Pattern SCRIPT_VARIABLE = Pattern.compile("\\$\\{?([A-Z][A-Z_]+)");
    private static final Pattern DEFAULT_VARIABLE = Pattern.compile("\\$\\{env:([A-Z_]+)");

    private final Set<String> lines = new TreeSet<>();

    @Test
    void theCommandLineIsTheReleasedOne() throws IOException, ClassNotFoundException {
        addCommand("millrace", new CommandLine(new Main()).getCommandSpec());
        // The demo has its own class path, and is not among the classes that the other tests inspect.
        try (URLClassLoader demo = new URLClassLoader(
                new URL[] {demoClasses("runner"), demoClasses("postgres")},
                getClass().getClassLoader())) {
            addCommand("millrace demo", new CommandLine(demo.loadClass("io.millrace.demo.Demo")).getCommandSpec());
        }
        String script = Files.readString(SCRIPT);
        matches(SCRIPT_COMMAND, script).forEach(command -> lines.add("millrace " + command));
        matches(SCRIPT_VARIABLE, script).forEach(this::addVariable);
        for (String module : List.of("io.millrace.cli", "io.millrace.launcher", "io.millrace.testkit")) {
            Bundle.of(module).classes().stream()
                    .filter(ReleasedCommandLineTest::readsTheEnvironment)
                    .flatMap(type -> StringConstants.of(type).stream())
                    .filter(constant -> constant.matches("[A-Z][A-Z_]+"))
                    .forEach(this::addVariable);
        }
        ReleasedList.of("command-line").assertMatches(lines);
    }

    static URL demoClasses(String module) throws IOException {
        return Path.of("../../demo", module, "target/classes").toUri().toURL();
    }

    /** Lists an alias as a separate command, with all its options and subcommands. */
    private void addCommand(String command, CommandSpec spec) {
        lines.add(command);
        for (OptionSpec option : spec.options()) {
            String value = option.arity().max() == 0 ? "" : " VALUE";
            Stream.of(option.names()).forEach(name -> lines.add(command + " " + name + value));
            if (!option.usageHelp() && !option.versionHelp()) {
                // Under every name, so that a further name removes no line.
                Stream.of(option.names()).forEach(name -> addDefault(command + " " + name, option));
            }
        }
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            lines.add(command + " <parameter " + parameter.index() + ">");
            addDefault(command + " <parameter " + parameter.index() + ">", parameter);
        }
        for (ArgSpec argument : spec.args()) {
            matches(DEFAULT_VARIABLE, argument.defaultValueString(false)).forEach(this::addVariable);
        }
        spec.subcommands().forEach((name, subcommand) -> addCommand(command + " " + name, subcommand.getCommandSpec()));
    }

    /** Variables in a default stay as they are written, so that it is the same on every machine. */
    private void addDefault(String item, ArgSpec argument) {
        String value = argument.defaultValueString(false);
        if (!argument.required() && !Set.of("null", "[]", "{}").contains(value)) {
            lines.add(item + " default=" + value);
        }
    }

    private void addVariable(String name) {
        lines.add("environment " + name);
    }

    private static boolean readsTheEnvironment(JavaClass type) {
        return type.getAccessesFromSelf().stream()
                .anyMatch(access -> access.getTarget().getFullName().startsWith("java.lang.System.getenv("));
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
