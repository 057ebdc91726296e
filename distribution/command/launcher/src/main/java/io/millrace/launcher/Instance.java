package io.millrace.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * A platform that runs, maybe in another process, as its data folder tells.
 *
 * @param etc folder of its configuration files; empty if it is of a release that did not tell
 */
public record Instance(long pid, String listen, String http, Optional<Path> etc) {

    /** While a data directory has this file, no node starts on it. */
    public static final String RESTORE_MARKER = "restore-in-progress";

    /** @return empty if nothing runs on that folder, or is not ready yet */
    public static Optional<Instance> on(Path data) {
        Path file = DataFolder.instanceFile(data);
        Properties properties = new Properties();
        try (InputStream content = Files.newInputStream(file)) {
            properties.load(content);
            Instance instance = new Instance(Long.parseLong(properties.getProperty("pid")), properties.getProperty("listen"), properties.getProperty("http"),
                    Optional.ofNullable(properties.getProperty("etc")).map(Path::of));
            // A killed process leaves the file behind.
            return DataFolder.isHeld(data) ? Optional.of(instance) : Optional.empty();
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** @return the id of the cluster that the node on that folder is one of, empty if the folder does not tell */
    public static Optional<String> cluster(Path data) {
        Properties properties = new Properties();
        try (InputStream content = Files.newInputStream(data.resolve("broker").resolve("meta.properties"))) {
            properties.load(content);
            return Optional.ofNullable(properties.getProperty("cluster.id"));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** REST's address with its scheme. */
    public static String url(String http) {
        return http.contains("://") ? http : "http://" + http;
    }

    /** @return empty if it has ended */
    public Optional<ProcessHandle> process() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive);
    }
}
