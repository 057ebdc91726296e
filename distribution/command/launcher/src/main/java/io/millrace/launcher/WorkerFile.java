package io.millrace.launcher;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The properties file of a Kafka Connect worker in distributed mode. Missing settings get a worker's defaults.
 * Unsupported settings are listed in a warning, but unsupported security settings fail the startup.
 *
 * @param rawSettings as written in the file
 * @param settings translated for this node, with variables resolved
 */
record WorkerFile(Path file, Map<String, String> rawSettings, Map<String, String> settings) {

    private static final List<String> REQUIRED =
            List.of("group.id", "config.storage.topic", "offset.storage.topic", "status.storage.topic");
    /** REST authentication of Confluent's workers, and all other settings for listeners, extensions or TLS. */
    private static final Pattern SECURITY_SETTING =
            Pattern.compile("authentication\\..*|rest\\.servlet\\.initializor\\.classes"
                    + "|(admin\\.)?listeners\\..*|rest\\.extension.*|security\\..*");

    static WorkerFile read(Path file, WorkerClassPath classes) throws StartFailure {
        if (!Files.isRegularFile(file)) {
            throw new StartFailure(file + " is not a file; pass the worker's properties file to --connect-distributed");
        }
        Map<String, String> rawSettings = new TreeMap<>();
        try {
            TextFile.read(file).properties().forEach((key, value) -> rawSettings.put(key.strip(), value));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartFailure("cannot read " + file + ": " + e.getMessage(), e);
        }
        Map<String, String> settings = new WorkerVariables(file.toString(), rawSettings, classes).resolveAll();
        List<String> missing = REQUIRED.stream()
                .filter(key -> settings.getOrDefault(key, "").isBlank())
                .toList();
        if (!missing.isEmpty()) {
            throw new StartFailure(
                    file + " is not the configuration of a distributed Kafka Connect worker: it is missing "
                            + String.join(", ", missing)
                            + (settings.containsKey("offset.storage.file.filename")
                                    ? "; put the connectors of a standalone worker into etc/connectors and start with"
                                            + " --kafka"
                                    : ""));
        }
        // Kafka Connect's defaults.
        settings.putIfAbsent("bootstrap.servers", "localhost:9092");
        settings.putIfAbsent("exactly.once.source.support", "disabled");
        WorkerListeners.translate(file.toString(), settings);
        return new WorkerFile(file, rawSettings, settings);
    }

    void apply(Configuration configuration) throws StartFailure {
        Map<String, String> known = new TreeMap<>();
        List<String> unsupported = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (configuration.isKnown(key)) {
                known.put(key, value);
            } else {
                unsupported.add(key);
            }
        });
        List<String> unsupportedSecurity = unsupported.stream()
                .filter(key -> SECURITY_SETTING.matcher(key).matches())
                .filter(key -> !settings.get(key).isBlank()
                        && !settings.get(key).strip().equalsIgnoreCase("none"))
                .toList();
        if (!unsupportedSecurity.isEmpty()) {
            throw new StartFailure(
                    file + ": " + String.join(", ", unsupportedSecurity) + " is not supported, and without it the node"
                            + " would be less secure than the worker; see"
                            + " docs/migrate/on-your-kafka.md for the supported"
                            + " settings");
        }
        try {
            configuration.apply(file.toString(), known);
        } catch (StartFailure e) {
            throw new StartFailure(withVariables(e.getMessage()));
        }
        if (!unsupported.isEmpty()) {
            configuration.warn(file + ": these worker settings do not apply to Millrace and are ignored: "
                    + String.join(", ", unsupported));
        }
    }

    /** Replaces resolved values in a message by their variables, because the values may be secrets. */
    private String withVariables(String message) {
        String shown = message;
        for (Map.Entry<String, String> setting : rawSettings.entrySet()) {
            String value = settings.get(setting.getKey());
            if (value != null && !value.equals(setting.getValue())) {
                shown = shown.replace(
                        setting.getKey() + "=" + value.strip(), setting.getKey() + "=" + setting.getValue());
            }
        }
        return shown;
    }
}
