package io.millrace.cli;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A connector or job definition from the command line: an optional file, KEY=VALUE settings that override the file's,
 * and positional arguments such as the name.
 *
 * @param fields the file's fields other than the settings
 * @param hasFile whether a file was given, so that the settings are complete rather than a set of changes
 */
record Definition(List<String> arguments, Map<String, Object> fields, Map<String, String> settings, boolean hasFile) {

    private static final String SETTINGS = "config";

    /** @param fieldNames the top-level fields that are not settings; a file may also be a flat map of settings */
    static Definition of(List<String> commandLine, Set<String> fieldNames) throws IOException {
        List<String> arguments = new ArrayList<>();
        Map<String, Object> fields = new LinkedHashMap<>();
        Map<String, String> settings = new LinkedHashMap<>();
        boolean hasFile = false;
        for (String argument : commandLine) {
            if (isFile(argument)) {
                if (hasFile) {
                    throw new IOException("only one file is allowed, and " + argument + " is the second");
                }
                hasFile = true;
                read(Path.of(argument), fieldNames, fields, settings);
            }
        }
        for (String argument : commandLine) {
            int equals = argument.indexOf('=');
            if (equals > 0) {
                settings.put(argument.substring(0, equals).strip(), argument.substring(equals + 1));
            } else if (!isFile(argument)) {
                arguments.add(argument);
            }
        }
        return new Definition(arguments, fields, settings, hasFile);
    }

    private static boolean isFile(String argument) {
        String name = argument.toLowerCase(Locale.ROOT);
        return (name.endsWith(".json") || name.endsWith(".properties"))
                && (name.indexOf('=') < 0 || Files.exists(Path.of(argument)));
    }

    private static void read(
            Path file, Set<String> fieldNames, Map<String, Object> fields, Map<String, String> settings)
            throws IOException {
        boolean isJson = file.toString().toLowerCase(Locale.ROOT).endsWith(".json");
        TextFile text;
        try {
            text = isJson ? new TextFile(TextFile.readUnicode(file), true) : TextFile.read(file);
        } catch (NoSuchFileException _) {
            throw new IOException("file " + file + " does not exist");
        }
        Map<String, Object> all = new LinkedHashMap<>();
        try {
            if (isJson) {
                if (!(Json.read(text.content()) instanceof Map<?, ?> object)) {
                    throw new IOException("expected a JSON object of the form {\"name\": ..., \"config\": {...}}");
                }
                object.forEach((key, value) -> all.put(key.toString(), value));
            } else {
                all.putAll(text.properties());
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        if (all.get(SETTINGS) instanceof Map<?, ?> inner) {
            inner.forEach((key, value) -> settings.put(key.toString(), toSettingValue(value)));
            all.remove(SETTINGS);
            fields.putAll(all);
        } else {
            all.forEach((key, value) -> {
                if (fieldNames.contains(key)) {
                    fields.put(key, value);
                } else {
                    settings.put(key, toSettingValue(value));
                }
            });
        }
    }

    /** Converts a JSON value to a setting's string value. A list becomes a comma-separated string. */
    private static String toSettingValue(Object value) {
        return value == null
                ? null
                : value instanceof List<?> items
                        ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
                        : value.toString();
    }

    /** @return the positional argument at that index, or else the file's field; null if there is neither */
    String argument(int index, String field) {
        return index < arguments.size()
                ? arguments.get(index)
                : fields.get(field) == null ? null : fields.get(field).toString();
    }
}
