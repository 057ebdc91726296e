package io.millrace.launcher;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folder of this node's configuration files. Others may lie there, such as secrets; of those that were meant to be read it tells. */
record EtcFolder(Path folder) {

    static final String SETTINGS = "millrace.properties";
    private static final String JOBS = "jobs";
    private static final List<String> FILES = List.of(SETTINGS, "logback.xml");
    private static final List<String> FOLDERS = List.of("connectors", JOBS);

    /** Left there on purpose, by people, editors and package managers. */
    private static final Pattern KEPT = Pattern.compile("(?i)\\..*|readme.*|.*(~|\\.(md|bak|backup|orig|old|save|swp|tmp|sample|example|template|disabled|off|rpmnew|rpmsave|dpkg-\\w+))");
    private static final Pattern KAFKAS = Pattern.compile("(?i)(server|broker|controller|kafka|connect-(distributed|standalone))\\.properties");
    private static final int LAST_OF_ASCII = 127;
    private static final int LETTERS_PER_MISTAKE = 5;

    /** @throws StartFailure unless it is a folder */
    void check() throws StartFailure {
        if (!Files.isDirectory(folder)) {
            throw new StartFailure(Files.exists(folder)
                    ? folder + " is a file; --etc takes the directory that contains " + SETTINGS + ", such as " + folder.getParent()
                    : "the configuration directory " + folder + " does not exist; create it, or specify another one with --etc");
        }
    }

    /** Adds what {@code millrace.properties} sets, if there is one. */
    void apply(Configuration configuration) throws StartFailure {
        Path file = folder.resolve(SETTINGS);
        if (!Files.exists(file)) {
            return;
        }
        try {
            TextFile text = TextFile.read(file);
            Map<String, String> settings = text.properties();
            configuration.apply(file.toString(), settings);
            if (!text.isUnicode() && settings.values().stream().anyMatch(value -> value.chars().anyMatch(letter -> letter > LAST_OF_ASCII))) {
                configuration.warn(file + " is not valid UTF-8, so non-ASCII characters may be misread; save it as UTF-8");
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new StartFailure("cannot read " + file + ": " + (unreadable instanceof IOException ? unreadable.toString() : unreadable.getMessage()), unreadable);
        }
    }

    /** A line for each file that somebody expects to be read and nobody reads: what it is, and its mend. */
    List<String> unread() {
        List<String> lines = new ArrayList<>();
        for (Path entry : entries(folder)) {
            String mend = isKnown(entry) ? null : mend(entry);
            if (mend != null) {
                lines.add(entry + " is ignored; " + mend);
            }
        }
        // Of connectors the connect runtime tells the same.
        for (Path entry : entries(folder.resolve(JOBS))) {
            if (entry.getFileName().toString().matches("(?i).*(\\.json\\..+|\\.ya?ml|\\.properties)") && !KEPT.matcher(entry.getFileName().toString()).matches()) {
                lines.add(entry + " is ignored; job file names must end in .json");
            }
        }
        return lines;
    }

    /** Also by another spelling, where the file system makes no difference. */
    private boolean isKnown(Path entry) {
        return Stream.concat(FILES.stream(), FOLDERS.stream()).map(folder::resolve).anyMatch(known -> {
            try {
                return Files.exists(known) && Files.isSameFile(known, entry);
            } catch (IOException _) {
                return false;
            }
        });
    }

    /** @return null if nothing tells that somebody waits for it */
    private static String mend(Path entry) {
        String name = entry.getFileName().toString();
        if (KEPT.matcher(name).matches()) {
            return null;
        }
        if (Files.isDirectory(entry)) {
            if (Files.exists(entry.resolve(SETTINGS))) {
                return "pass --etc " + entry + " to use its " + SETTINGS;
            }
            String meant = meant(name, FOLDERS);
            return meant == null ? null : "did you mean " + meant + "?";
        }
        if (KAFKAS.matcher(name).matches()) {
            return "settings belong in " + SETTINGS;
        }
        if (name.toLowerCase(Locale.ROOT).matches(".*\\.json(\\.txt)?")) {
            return "connector files belong in connectors/ and job files in jobs/";
        }
        String meant = name.matches("(?i)millrace(\\.[a-z]+)?") ? SETTINGS : meant(name.replaceFirst("(?i)\\.txt$", ""), FILES);
        return meant == null ? null : "did you mean " + meant + "?";
    }

    private static String meant(String name, List<String> known) {
        String lower = name.toLowerCase(Locale.ROOT);
        String nearest = NearestName.of(lower, known);
        return NearestName.distance(lower, nearest) <= Math.max(1, nearest.length() / LETTERS_PER_MISTAKE) ? nearest : null;
    }

    private static List<Path> entries(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.sorted().toList();
        } catch (IOException _) {
            // Whoever reads the folder says so.
            return List.of();
        }
    }
}
