package io.millrace.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import javax.security.auth.login.AppConfigurationEntry;
import org.osgi.framework.Constants;

/**
 * Makes the classes named in Kafka client settings, such as SASL callback handlers and login modules, visible to
 * every client in the process. Their jars become a fragment of the Kafka bundle.
 */
final class ClientClasses {

    private static final Pattern CLIENT = Pattern.compile("^(producer|consumer|admin)\\.");
    private static final Pattern NAMES_CLASSES = Pattern.compile("sasl\\.(client|login|oauthbearer)(\\..+)?\\.class"
            + "|ssl\\.engine\\.factory\\.class|security\\.providers|interceptor\\.classes|partitioner\\.class"
            + "|partition\\.assignment\\.strategy");
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*+'");
    private static final Pattern MODULE =
            Pattern.compile("(?i)(?:^|;)\\s*([\\w$.]+)\\s+(?:required|requisite|sufficient|optional)\\b");

    private ClientClasses() {}

    /**
     * @param always jars to attach even if no setting names one of their classes
     * @return the jars and directories to attach
     * @throws StartFailure if a class needed by this node's own clients or its REST authentication is not found
     */
    static List<Path> needed(Map<String, String> settings, WorkerClassPath classes, List<Path> always)
            throws StartFailure {
        Set<Path> needed = new LinkedHashSet<>(always);
        for (Map.Entry<String, String> setting : new TreeMap<>(settings).entrySet()) {
            String key = setting.getKey();
            for (String name : classNames(CLIENT.matcher(key).replaceFirst(""), setting.getValue(), settings)) {
                Optional<List<Path>> found = classes.find(name, settings.getOrDefault("plugin.path", ""));
                // As on a worker, a class that only connectors' clients need fails their tasks, not the startup.
                if (found.isEmpty() && !CLIENT.matcher(key).find()) {
                    throw WorkerClassPath.missing(key, name);
                }
                found.ifPresent(needed::addAll);
            }
        }
        return List.copyOf(needed);
    }

    private static List<String> classNames(String key, String value, Map<String, String> settings) throws StartFailure {
        if (key.equals("sasl.jaas.config")) {
            return MODULE.matcher(QUOTED.matcher(value).replaceAll(""))
                    .results()
                    .map(match -> match.group(1))
                    .toList();
        }
        if (key.equals("rest.extension.classes") && !value.isBlank()) {
            return loginModules("KafkaConnect");
        }
        if (key.equals("security.protocol")
                && value.regionMatches(true, 0, "SASL", 0, "SASL".length())
                && !settings.containsKey("sasl.jaas.config")) {
            return loginModules("KafkaClient");
        }
        // A value with a variable is resolved by the client itself.
        return !NAMES_CLASSES.matcher(key).matches() || value.contains("${")
                ? List.of()
                : Stream.of(value.split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList();
    }

    private static List<String> loginModules(String entry) throws StartFailure {
        try {
            AppConfigurationEntry[] modules =
                    javax.security.auth.login.Configuration.getConfiguration().getAppConfigurationEntry(entry);
            return modules == null
                    ? List.of()
                    : Stream.of(modules)
                            .map(AppConfigurationEntry::getLoginModuleName)
                            .toList();
        } catch (SecurityException e) {
            throw new StartFailure(
                    "the JAAS file (java.security.auth.login.config) cannot be read: "
                            + String.valueOf(e.getMessage()).replaceAll("\\s+", " "),
                    e);
        }
    }

    /** Writes the fragment bundle that holds the given jars and directories. */
    static void writeFragment(List<Path> entries, Path file) throws IOException {
        List<String> names = IntStream.range(0, entries.size())
                .mapToObj(index -> "lib/" + index + (Files.isDirectory(entries.get(index)) ? "" : ".jar"))
                .toList();
        try (JarOutputStream fragment = new JarOutputStream(Files.newOutputStream(file), manifest(names))) {
            fragment.setLevel(Deflater.NO_COMPRESSION);
            for (int index = 0; index < entries.size(); index++) {
                add(fragment, names.get(index), entries.get(index));
            }
        }
    }

    private static void add(JarOutputStream fragment, String name, Path source) throws IOException {
        if (!Files.isDirectory(source)) {
            fragment.putNextEntry(new ZipEntry(name));
            Files.copy(source, fragment);
            return;
        }
        fragment.putNextEntry(new ZipEntry(name + "/"));
        List<Path> children = new ArrayList<>();
        try (Stream<Path> files = Files.list(source)) {
            files.forEach(children::add);
        }
        for (Path child : children) {
            add(fragment, name + "/" + child.getFileName(), child);
        }
    }

    private static Manifest manifest(List<String> classPath) {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        headers.putValue(Constants.BUNDLE_SYMBOLICNAME, "io.millrace.kafka.classpath");
        headers.putValue(Constants.FRAGMENT_HOST, "io.millrace.kafka.api");
        headers.putValue(Constants.BUNDLE_CLASSPATH, String.join(",", classPath));
        // The platform's Jackson and SLF4J come first as a whole, so that a jar's own copy is not mixed with them.
        headers.putValue(
                Constants.REQUIRE_BUNDLE,
                Stream.of("core", "databind", "annotations")
                        .map(part -> "com.fasterxml.jackson.core.jackson-" + part)
                        .collect(Collectors.joining(",")));
        headers.putValue(Constants.IMPORT_PACKAGE, "org.slf4j.event,org.slf4j.helpers,org.slf4j.spi");
        // For the JDK's packages.
        headers.putValue(Constants.DYNAMICIMPORT_PACKAGE, "*");
        return manifest;
    }
}
