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
 * The properties file of a Kafka Connect worker in distributed mode. Missing settings have a worker's defaults.
 * Settings that mean nothing here are named in a warning, unless they protect the worker: those fail the start.
 *
 * @param written  as the file has them
 * @param settings as they are here, with variables replaced
 */
record WorkerFile(Path file, Map<String, String> written, Map<String, String> settings) {

    private static final List<String> NEEDED =
            List.of("group.id", "config.storage.topic", "offset.storage.topic", "status.storage.topic");
    /** The REST logins of Confluent's workers, and anything else about listeners, extensions or TLS. */
    private static final Pattern PROTECTS = Pattern.compile("authentication\\..*|rest\\.servlet\\.initializor\\.classes"
            + "|(admin\\.)?listeners\\..*|rest\\.extension.*|security\\..*");

    static WorkerFile read(Path file, WorkerClassPath classes) throws StartFailure {
        if (!Files.isRegularFile(file)) {
            throw new StartFailure(file + " is no file; give --connect-distributed the properties file that the worker was started with");
        }
        Map<String, String> written = new TreeMap<>();
        try {
            TextFile.read(file).properties().forEach((key, value) -> written.put(key.strip(), value));
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new StartFailure("cannot read " + file + ": " + unreadable.getMessage(), unreadable);
        }
        Map<String, String> settings = new WorkerVariables(file.toString(), written, classes).resolved();
        List<String> missing = NEEDED.stream().filter(key -> settings.getOrDefault(key, "").isBlank()).toList();
        if (!missing.isEmpty()) {
            throw new StartFailure(file + " is not the file of a Kafka Connect worker in distributed mode: it lacks " + String.join(", ", missing)
                    + (settings.containsKey("offset.storage.file.filename") ? "; put the connectors of a standalone worker into etc/connectors and start with --kafka" : ""));
        }
        // What a worker has where its file says nothing.
        settings.putIfAbsent("bootstrap.servers", "localhost:9092");
        settings.putIfAbsent("exactly.once.source.support", "disabled");
        WorkerListeners.translate(file.toString(), settings);
        return new WorkerFile(file, written, settings);
    }

    void apply(Configuration configuration) throws StartFailure {
        Map<String, String> known = new TreeMap<>();
        List<String> others = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (configuration.isKnown(key)) {
                known.put(key, value);
            } else {
                others.add(key);
            }
        });
        List<String> protecting = others.stream().filter(key -> PROTECTS.matcher(key).matches())
                .filter(key -> !settings.get(key).isBlank() && !settings.get(key).strip().equalsIgnoreCase("none"))
                .toList();
        if (!protecting.isEmpty()) {
            throw new StartFailure(file + ": " + String.join(", ", protecting) + " cannot be honoured here, and the"
                    + " node would be less protected than the worker; docs/on-your-kafka.md has the settings that work");
        }
        try {
            configuration.apply(file.toString(), known);
        } catch (StartFailure refused) {
            throw new StartFailure(withVariables(refused.getMessage()));
        }
        if (!others.isEmpty()) {
            configuration.warn(file + ": these settings of the worker have no meaning here: " + String.join(", ", others));
        }
    }

    /** The values of variables may be secrets. */
    private String withVariables(String message) {
        String shown = message;
        for (Map.Entry<String, String> setting : written.entrySet()) {
            String value = settings.get(setting.getKey());
            if (value != null && !value.equals(setting.getValue())) {
                shown = shown.replace(setting.getKey() + "=" + value.strip(), setting.getKey() + "=" + setting.getValue());
            }
        }
        return shown;
    }
}
