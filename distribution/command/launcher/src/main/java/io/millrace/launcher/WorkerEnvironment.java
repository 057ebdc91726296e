package io.millrace.launcher;

import io.millrace.launcher.SystemBundles.BundleFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The environment that Kafka's start scripts pass to a worker: {@code CLASSPATH} and {@code KAFKA_OPTS}. */
final class WorkerEnvironment {

    private static final int KAFKA_LEVEL = 35;

    private WorkerEnvironment() {}

    static WorkerClassPath classPath(List<BundleFile> bundles) throws StartFailure {
        List<Path> platform = bundles.stream()
                .map(BundleFile::file)
                .filter(file -> file.getFileName().toString().matches("(millrace-kafka-api|jackson)-.*"))
                .toList();
        return WorkerClassPath.of(platform, System.getenv("CLASSPATH"));
    }

    /** Sets those system properties of {@code KAFKA_OPTS} that are not set yet, such as the JAAS file. */
    static void adoptSystemProperties() {
        systemProperties(System.getenv().getOrDefault("KAFKA_OPTS", "")).forEach(System.getProperties()::putIfAbsent);
    }

    static Map<String, String> systemProperties(String options) {
        Map<String, String> properties = new TreeMap<>();
        for (String option : options.strip().split("\\s+")) {
            if (option.startsWith("-D") && option.length() > 2) {
                String[] parts = option.substring(2).split("=", 2);
                properties.put(parts[0], parts.length == 2 ? parts[1] : "");
            }
        }
        return properties;
    }

    /**
     * Returns the bundles, followed by the fragment with classes for Kafka's clients if one is needed.
     *
     * @param directory where the fragment is written
     */
    static List<BundleFile> withClientClasses(
            List<BundleFile> bundles, Options options, Map<String, String> settings, Path directory)
            throws StartFailure {
        if (!options.isRemote()) {
            return bundles;
        }
        WorkerClassPath classes = classPath(bundles);
        // A worker's connectors may name classes of its class path in their own settings.
        List<Path> always = options.overrides().containsKey(Options.WORKER) ? classes.jars() : List.of();
        List<Path> needed = ClientClasses.needed(settings, classes, always);
        if (needed.isEmpty()) {
            return bundles;
        }
        Path fragment = directory.resolve("client-classes.jar");
        try {
            ClientClasses.writeFragment(needed, fragment);
        } catch (IOException e) {
            throw new StartFailure("cannot copy the jars " + needed + " to " + fragment + ": " + e, e);
        }
        List<BundleFile> all = new ArrayList<>(bundles);
        all.add(new BundleFile(KAFKA_LEVEL, fragment));
        return all;
    }
}
