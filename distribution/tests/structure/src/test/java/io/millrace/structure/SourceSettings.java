package io.millrace.structure;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds settings that have no public declaration. */
final class SourceSettings {

    private static final Pattern LITERAL = Pattern.compile("\"([^\"]*)\"|([\\d_]+)L?");

    private SourceSettings() {}

    /**
     * Returns the released lines of the settings that the modules' sources read.
     *
     * @param read matches a call that reads a setting; its groups are the name and, optionally, the default, each a
     *     literal or a constant
     */
    static List<String> find(String kind, Pattern read, String... modules) throws IOException {
        List<String> sources = new ArrayList<>();
        for (String module : modules) {
            try (Stream<Path> files = Files.walk(Path.of("../../..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    sources.add(Files.readString(file));
                }
            }
        }
        List<String> lines = new ArrayList<>();
        for (String source : sources) {
            for (MatchResult call : read.matcher(source).results().toList()) {
                String name = value(call.group(1), source, sources);
                if (name != null) {
                    String item = kind + " " + name;
                    String defaultValue = call.group(2) == null ? null : value(call.group(2), source, sources);
                    lines.addAll(defaultValue == null ? List.of(item) : ReleasedList.withDefault(item, defaultValue));
                }
            }
        }
        return lines;
    }

    /** Returns null unless the expression is a literal, or a constant that has one. */
    private static String value(String expression, String source, List<String> sources) {
        Matcher literal = LITERAL.matcher(expression);
        if (literal.matches()) {
            return literal.group(1) != null
                    ? literal.group(1)
                    : literal.group(2).replace("_", "");
        }
        String[] parts = expression.split("\\.");
        Pattern constant = Pattern.compile("static final \\w+ " + Pattern.quote(parts[parts.length - 1]) + " = (.+);");
        return (parts.length == 1
                        ? Stream.of(source)
                        : sources.stream().filter(other -> other.contains("class " + parts[0] + " ")))
                .flatMap(owner -> constant.matcher(owner).results())
                .findFirst()
                .map(match -> value(match.group(1), source, sources))
                .orElse(null);
    }

    /** Returns a private static map. */
    static Map<?, ?> table(String type, String name) throws ReflectiveOperationException {
        Field field = Class.forName(type).getDeclaredField(name);
        field.setAccessible(true);
        return (Map<?, ?>) field.get(null);
    }
}
