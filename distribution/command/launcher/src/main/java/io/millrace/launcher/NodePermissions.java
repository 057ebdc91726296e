package io.millrace.launcher;

import static io.millrace.launcher.PrivateFiles.GROUP;
import static io.millrace.launcher.PrivateFiles.OTHERS;

import io.millrace.api.text.SecretSettings;
import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps other users from a node's data directories and secrets. Runs at every start, so it also covers upgrades. */
final class NodePermissions {

    private static final int OTHERS_READ = 04;
    private static final int OTHERS_ENTER = 01;
    private static final int GROUP_WRITE = 020;
    private static final int MAX_SETTINGS_BYTES = 1 << 20;

    /** The subdirectories of the data directory that hold records, settings or messages that quote them. */
    private static final List<String> CONTENT = List.of("broker", "dumps", "logs", "plugins", "run", "sql", "streams");

    /** In a properties file or in JSON. A value that starts with a variable is no secret. */
    private static final Pattern SETTING =
            Pattern.compile("(?<![\\w.-])([\\w.-]++)\"?[ \\t]*+[=:][ \\t]*+(?:\\\\?[\"'])?+(?!\\$\\{|null\\b)[^\\s\"]");

    private NodePermissions() {}

    /** Restricts what this process may, and returns a finding for each path that other users can still read. */
    static List<String> restrict(Options options, Map<String, String> settings) {
        List<String> findings = restrictData(options);
        for (Path directory : paths(settings.getOrDefault("log.dirs", ""))) {
            // The broker rejects a relative path.
            if (directory.isAbsolute()) {
                check(findings, () -> List.of(PrivateFiles.createDirectory(directory)));
            }
        }
        Set<Path> keys = new LinkedHashSet<>();
        settings.forEach((key, value) -> {
            if (key.endsWith("ssl.key") || key.endsWith("ssl.keystore.location")) {
                paths(value).forEach(file -> keys.add(options.etc().resolve(file)));
            }
        });
        paths(settings.getOrDefault("users.directory", ""))
                .forEach(directory -> keys.addAll(files(options.etc().resolve(directory))));
        Set<Path> files = new LinkedHashSet<>(keys);
        files.addAll(paths(settings.getOrDefault(Options.WORKER, "")));
        for (String directory : List.of("", "connectors", "jobs", "tls")) {
            files(options.etc().resolve(directory)).stream()
                    .filter(file -> file.toString().matches("(?i).*\\.(properties|json|key|pem)(\\W[^/]*)?"))
                    .forEach(files::add);
        }
        files.forEach(file -> check(findings, () -> restrictSecret(file, keys.contains(file))));
        return findings;
    }

    /** Like {@link #restrict}, for the data directory only. */
    static List<String> restrictData(Options options) {
        List<String> findings = new ArrayList<>();
        check(findings, () -> restrictContent(options));
        return findings;
    }

    private interface Restriction {
        /** Returns the paths that must be private now. */
        List<Path> apply() throws IOException;
    }

    private static void check(List<String> findings, Restriction restriction) {
        try {
            for (Path path : restriction.apply()) {
                if (isExposed(path)) {
                    findings.add("other users can read " + path + " (mode "
                            + Integer.toOctalString(PrivateFiles.mode(path)) + ", owner " + Files.getOwner(path)
                            + "), and this node cannot restrict it; run 'chmod o-rwx " + path
                            + "' as its owner or mount it with such a mode, then restart the node");
                }
            }
        } catch (IOException e) {
            // Its user reports a path that cannot be used, such as a log directory on a failed disk.
        }
    }

    /** If the directory itself cannot be restricted, its subdirectories are. */
    private static List<Path> restrictContent(Options options) throws IOException {
        Path data = PrivateFiles.createDirectory(options.data());
        int mode = PrivateFiles.mode(data);
        List<Path> content = new ArrayList<>();
        for (String name : (mode & (GROUP | OTHERS)) == 0 ? List.<String>of() : CONTENT) {
            Path directory = data.resolve(name);
            // The kernel recognizes a new data directory by the absence of "plugins".
            if (!name.equals("plugins") && !(name.equals("broker") && options.isRemote())) {
                Files.createDirectories(directory);
            }
            if (Files.exists(directory)) {
                // A volume that is granted through its group may be mounted with another user id next time.
                PrivateFiles.revoke(directory, (mode & GROUP_WRITE) == 0 ? GROUP | OTHERS : OTHERS);
                content.add(directory);
            }
        }
        return content;
    }

    /** A file that others cannot read keeps its mode: someone has chosen its group. */
    private static List<Path> restrictSecret(Path file, boolean isKey) throws IOException {
        if (!Files.isRegularFile(file)
                || (PrivateFiles.mode(file) & OTHERS_READ) == 0
                || !isKey
                        && (Files.size(file) > MAX_SETTINGS_BYTES
                                || TextFile.read(file).content().lines().noneMatch(NodePermissions::holdsSecret))) {
            return List.of();
        }
        PrivateFiles.revoke(file, GROUP | OTHERS);
        return List.of(file);
    }

    static boolean holdsSecret(String line) {
        if (line.isBlank() || line.stripLeading().startsWith("#")) {
            return false;
        }
        for (Matcher setting = SETTING.matcher(line); setting.find(); ) {
            // The passwords in a JAAS configuration are settings of their own, and may be variables.
            if (SecretSettings.isSecretKey(setting.group(1))
                    && !setting.group(1).endsWith("jaas.config")) {
                return true;
            }
        }
        return line.contains("PRIVATE KEY-----")
                || SecretSettings.embeddedIn(line).stream().anyMatch(secret -> !secret.matches("\\\\|\\$\\{.*"));
    }

    private static boolean isExposed(Path path) throws IOException {
        for (Path parent = path.toRealPath().getParent(); parent != null; parent = parent.getParent()) {
            if ((PrivateFiles.mode(parent) & OTHERS_ENTER) == 0) {
                return false;
            }
        }
        return (PrivateFiles.mode(path) & (Files.isDirectory(path) ? OTHERS_ENTER : OTHERS_READ)) != 0;
    }

    private static List<Path> paths(String list) {
        try {
            return Stream.of(list.split(","))
                    .filter(path -> !path.isBlank())
                    .map(path -> Path.of(path.strip()))
                    .toList();
        } catch (InvalidPathException e) {
            return List.of();
        }
    }

    private static List<Path> files(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
