package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads a connector's settings and validates them with its plugin. */
record ConnectorSettings(Rest rest) {

    private static final String CLASS = "connector.class";

    /** @param name null if the connector has no name yet */
    private List<Map<?, ?>> requestValidation(String name, Map<String, String> settings) throws IOException {
        String type = settings.get(CLASS);
        if (type == null || type.isBlank()) {
            throw new IOException(CLASS + " is not set; 'millrace connector types' shows the available classes");
        }
        Map<String, String> all = new HashMap<>(settings);
        all.put("name", name == null ? "unnamed" : name);
        Map<?, ?> response =
                (Map<?, ?>) rest.sendJson("PUT", "/connector-plugins/" + Rest.encode(type) + "/config/validate", all);
        List<Map<?, ?>> values = new ArrayList<>();
        ((List<?>) response.get("configs")).forEach(entry -> values.add((Map<?, ?>) ((Map<?, ?>) entry).get("value")));
        return values;
    }

    /** @return one row per error, with the setting's name and the message */
    private static List<Map<String, Object>> errors(List<Map<?, ?>> results) {
        List<Map<String, Object>> errors = new ArrayList<>();
        for (Map<?, ?> value : results) {
            for (Object error : (List<?>) value.get("errors")) {
                errors.add(row("setting", value.get("name"), "error", error));
            }
        }
        return errors;
    }

    /**
     * Returns a warning for each unknown setting that looks like a misspelling of a known one. Unknown settings are not
     * errors, because some setting names are chosen by the user.
     *
     * @param known the settings that the plugin defines
     */
    static List<String> misspellings(Map<String, String> settings, Set<String> known) {
        List<String> unused =
                known.stream().filter(name -> !settings.containsKey(name)).toList();
        return settings.keySet().stream()
                .filter(name ->
                        !known.contains(name) && !WrongUsage.meant(name, unused).isEmpty())
                .sorted()
                .map(name -> "warning: unknown connector setting " + name + WrongUsage.meant(name, unused))
                .toList();
    }

    /** Returns whether the settings are valid, and prints any errors and warnings. */
    boolean validate(String name, Map<String, String> settings, Output output) throws IOException {
        List<Map<?, ?>> results = requestValidation(name, settings);
        List<Map<String, Object>> errors = errors(results);
        misspellings(
                        settings,
                        results.stream()
                                .map(value -> String.valueOf(value.get("name")))
                                .collect(Collectors.toSet()))
                .forEach(System.err::println);
        if (errors.isEmpty()) {
            return true;
        }
        if (output.isJson()) {
            output.printJson(row("name", name, "valid", false, "errors", errors));
        } else {
            for (Map<String, Object> error : errors) {
                System.err.println(error.get("setting") + ": " + error.get("error"));
            }
        }
        return false;
    }

    Map<String, String> fetch(String name) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        ((Map<?, ?>) rest.get("/connectors/" + Rest.encode(name) + "/config"))
                .forEach((key, value) -> settings.put(key.toString(), value == null ? null : value.toString()));
        return settings;
    }

    /** Prints the settings as a properties file that {@code connector create} accepts. */
    static void print(Map<String, String> settings) {
        new TreeMap<>(settings)
                .forEach((key, value) -> System.out.println(
                        escape(key).replace("=", "\\=").replace(":", "\\:").replace(" ", "\\ ") + "=" + escape(value)));
    }

    private static String escape(String text) {
        String escaped = text == null
                ? ""
                : text.replace("\\", "\\\\")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                        .replace("\t", "\\t")
                        .replace("\f", "\\f");
        return escaped.startsWith(" ") ? "\\" + escaped : escaped;
    }
}
