package io.millrace.kernel.backup;

import io.millrace.api.config.NodeConfig;
import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.backup.KeyFile;
import io.millrace.backup.Retention;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings {@code backup.*} of this node, checked. Not a record, so that no log shows the passphrase. */
public final class BackupSettings {

    public static final String PREFIX = "backup.";
    public static final String URL = "backup.url";

    private static final String INTERVAL = "backup.interval.ms";
    private static final String KEEP = "backup.keep";
    private static final String KEY_FILE = "backup.key.file";
    private static final List<String> S3_OPTIONS =
            List.of("endpoint", "region", "access.key", "secret.key", "path.style");
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofDays(366);

    final Duration interval;
    final Optional<Duration> keep;
    final Optional<String> passphrase;
    final ObjectStore store;

    private BackupSettings(NodeConfig config) throws IOException {
        interval = Duration.ofMillis(config.getLong(INTERVAL));
        if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
            throw new IOException(INTERVAL + "=" + interval.toMillis() + " is out of range; use "
                    + MIN_INTERVAL.toMillis() + " to " + MAX_INTERVAL.toMillis());
        }
        try {
            keep = text(config, KEEP).map(Retention::parse);
        } catch (IllegalArgumentException e) {
            throw new IOException(KEEP + ": " + e.getMessage(), e);
        }
        try {
            Optional<Path> keyFile = text(config, KEY_FILE).map(config.etc()::resolve);
            passphrase = keyFile.isEmpty() ? Optional.empty() : Optional.of(KeyFile.read(keyFile.orElseThrow()));
        } catch (IOException e) {
            throw new IOException(KEY_FILE + ": " + e.getMessage(), e);
        }
        store = open(config);
    }

    /**
     * Opens the store without contacting it.
     *
     * @return empty if {@code backup.url} is explicitly empty, which turns off the schedule of a copied configuration
     * @throws IOException with the setting and the fix
     */
    public static Optional<BackupSettings> of(NodeConfig config, boolean hasBroker) throws IOException {
        if (config.get(URL).isEmpty()) {
            if (config.givenKeys().contains(URL)) {
                return Optional.empty();
            }
            throw new IOException(
                    PREFIX + config.family(PREFIX).keySet().iterator().next() + " has no effect without " + URL
                            + "; set that too, or leave it empty to turn the schedule off");
        }
        if (!hasBroker) {
            throw new IOException(URL + " is not supported with --kafka, because this node has no broker of its own;"
                    + " remove it, and back up the Kafka cluster");
        }
        return Optional.of(new BackupSettings(config));
    }

    private static ObjectStore open(NodeConfig config) throws IOException {
        String url = config.get(URL);
        if (!url.contains(":") && !Path.of(url).isAbsolute()) {
            throw new IOException(URL + "=" + url + " is a relative path; use an absolute one, or s3://bucket/prefix");
        }
        Map<String, String> options = new HashMap<>();
        S3_OPTIONS.forEach(
                option -> text(config, PREFIX + "s3." + option).ifPresent(value -> options.put(option, value)));
        if (options.isEmpty() && url.startsWith("s3:")) {
            options.putAll(config.family("remote.storage.s3."));
            options.values().removeIf(String::isEmpty);
        }
        try {
            return ObjectStores.open(url, options);
        } catch (IllegalArgumentException e) {
            throw new IOException(URL + ": " + e.getMessage(), e);
        }
    }

    private static Optional<String> text(NodeConfig config, String key) {
        return Optional.of(config.get(key)).filter(value -> !value.isEmpty());
    }

    /** The settings on which the nodes must agree. Has no secret. */
    Map<String, String> shared() {
        return Map.of(
                URL,
                store.url(),
                INTERVAL,
                Long.toString(interval.toMillis()),
                KEEP,
                keep.map(Retention::format).orElse("unset"),
                KEY_FILE,
                passphrase.isPresent() ? "set" : "unset");
    }
}
