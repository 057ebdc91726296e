package io.millrace.cli;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that give a job environment variables. No error repeats a value, because it may be a secret. */
final class JobEnvironment {

    private static final Pattern ASSIGNMENT = Pattern.compile("([^=\\s]+)(?:=(.*))?", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*?)\\1(?:\\s+#.*|\\s*)");
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Z_][A-Z0-9_]*");

    @Option(
            names = "--env",
            paramLabel = "NAME=VALUE",
            description = "An environment variable of this job. NAME alone passes on this shell's value.")
    private List<String> assignments = List.of();

    @Option(
            names = "--env-file",
            paramLabel = "PATH",
            description = "A file with NAME=VALUE on each line. Later files and --env override it.")
    private List<Path> files = List.of();

    Map<String, String> read() throws IOException {
        return read(System::getenv);
    }

    /** @param shell returns a variable of the caller, or null */
    Map<String, String> read(UnaryOperator<String> shell) throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        for (Path file : files) {
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i).stripLeading().replaceFirst("^export\\s+", "");
                if (!line.isEmpty() && !line.startsWith("#")) {
                    assign(variables, line, true, file + ", line " + (i + 1), shell);
                }
            }
        }
        for (String assignment : assignments) {
            assign(variables, assignment, false, "--env", shell);
        }
        return variables;
    }

    private static List<String> lines(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException("cannot read the file " + file + "; check the path after --env-file");
        }
        TextFile text = TextFile.read(file);
        if (!text.isUnicode()) {
            System.err.println("reading " + file + " as Windows-1252; if that is wrong, save it as UTF-8");
        }
        return text.content().lines().toList();
    }

    private static void assign(
            Map<String, String> variables, String text, boolean mayBeQuoted, String source, UnaryOperator<String> shell)
            throws IOException {
        Matcher assignment = ASSIGNMENT.matcher(text);
        if (!assignment.matches()) {
            throw new IOException(source + ": expected NAME=VALUE, with no space before the equals sign");
        }
        String name = assignment.group(1);
        String value = assignment.group(2);
        if (value == null) {
            value = shell.apply(name);
            if (value == null) {
                throw new IOException(source + ": " + (PLAIN_NAME.matcher(name).matches() ? name : "the variable")
                        + " has no value and is not set in this shell; write NAME=VALUE");
            }
        } else if (mayBeQuoted && (value.startsWith("\"") || value.startsWith("'"))) {
            Matcher quoted = QUOTED.matcher(value);
            if (!quoted.matches()) {
                throw new IOException(source + ": the quoted value of " + name + " does not end with its quote;"
                        + " pass a value of several lines with --env");
            }
            value = quoted.group(2);
        }
        variables.put(name, value);
    }
}
