package io.millrace.itest.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A line of {@code route-access.txt}, which explains the columns.
 *
 * @param template path and query, with placeholders in braces
 */
record AccessRow(Level level, String method, String template, String body) {

    enum Level {
        PUBLIC,
        LOGIN,
        READ,
        CHANGE,
        DESCRIBE,
        ADMIN
    }

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    static List<AccessRow> all() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/route-access.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +", 4))
                .map(words -> new AccessRow(
                        Level.valueOf(words[0].toUpperCase(Locale.ROOT)),
                        words[1],
                        words[2],
                        words.length > 3 ? words[3] : ""))
                .toList();
    }

    /** Returns the route in the format of {@code released-routes.txt}. */
    String route() {
        return method + " " + PLACEHOLDER.matcher(template).replaceAll("*").replaceFirst("\\?.*", "");
    }

    String target(Map<String, String> names) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(name -> Objects.requireNonNull(names.get(name.group(1)), template));
    }
}
