package io.millrace.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Where a Kafka Connect worker finds the classes that its settings name.
 *
 * @param platform  the jars of Kafka's clients and their libraries
 * @param classPath jars and directories of the {@code CLASSPATH} variable
 */
record WorkerClassPath(List<Path> platform, List<Path> classPath) {

    /** @param variable the value of {@code CLASSPATH}; may be null */
    static WorkerClassPath of(List<Path> platform, String variable) throws StartFailure {
        List<Path> entries = new ArrayList<>();
        for (String entry : variable == null ? new String[0] : variable.split(File.pathSeparator)) {
            if (entry.endsWith("*")) {
                children(Path.of(entry.substring(0, entry.length() - 1))).stream()
                        .filter(WorkerClassPath::isJar)
                        .forEach(entries::add);
            } else if (!entry.isBlank() && Files.exists(Path.of(entry))) {
                entries.add(Path.of(entry));
            }
        }
        return new WorkerClassPath(platform, entries);
    }

    List<Path> jars() {
        return classPath.stream().filter(WorkerClassPath::isJar).toList();
    }

    /**
     * Returns the jars and directories that a class needs besides the platform's: those of the class path, or of the
     * plugin that contains it. Empty if the class is not found.
     *
     * @param pluginPath the value of {@code plugin.path}
     */
    Optional<List<Path>> find(String className, String pluginPath) throws StartFailure {
        String resource = className.replace('.', '/') + ".class";
        if (ClassLoader.getPlatformClassLoader().getResource(resource) != null || has(platform, resource)) {
            return Optional.of(List.of());
        }
        if (has(classPath, resource)) {
            return Optional.of(classPath.stream()
                    .filter(entry -> isJar(entry) || has(entry, resource))
                    .toList());
        }
        for (String directory : pluginPath.split(",")) {
            for (Path plugin : directory.isBlank() ? List.<Path>of() : children(Path.of(directory.strip()))) {
                List<Path> parts =
                        Files.isDirectory(plugin) && has(plugin, resource) ? List.of(plugin) : jarsIn(plugin);
                if (has(parts, resource)) {
                    return Optional.of(parts);
                }
            }
        }
        return Optional.empty();
    }

    static StartFailure missing(String setting, String className) {
        return new StartFailure(setting + " names the class " + className + ", which was not found in CLASSPATH or"
                + " plugin.path; add its jar to CLASSPATH, or put it into a directory below plugin.path");
    }

    private static boolean has(List<Path> entries, String resource) {
        return entries.stream().anyMatch(entry -> has(entry, resource));
    }

    private static boolean has(Path entry, String resource) {
        if (Files.isDirectory(entry)) {
            return Files.isRegularFile(entry.resolve(resource));
        }
        try (ZipFile jar = new ZipFile(entry.toFile())) {
            return jar.getEntry(resource) != null;
        } catch (IOException _) {
            // The JVM also skips such an entry; a class that is therefore missing is reported.
            return false;
        }
    }

    private static boolean isJar(Path file) {
        return file.toString().matches("(?is).*\\.jar") && Files.isRegularFile(file);
    }

    private static List<Path> jarsIn(Path plugin) throws StartFailure {
        try (Stream<Path> files = Files.walk(plugin, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(WorkerClassPath::isJar).sorted().toList();
        } catch (IOException e) {
            throw new StartFailure("cannot read " + plugin + ": " + e, e);
        }
    }

    private static List<Path> children(Path directory) throws StartFailure {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new StartFailure("cannot read " + directory + ": " + e, e);
        }
    }
}
