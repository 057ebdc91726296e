package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which processes have used a node's directories, so that a stale copy is detected even if it is consistent.
 *
 * <p>Each process adds its incarnation id before it registers. The controller knows the id that registered last, so a
 * data directory without that id predates the registration. The data directory in turn records the last id written to
 * each log directory, which may be on another disk.
 *
 * <p>A file that cannot be written, for example on a full disk, is emptied. An empty file means "unknown".
 */
final class StartHistory {

    private static final Logger LOG = LoggerFactory.getLogger(StartHistory.class);
    private static final String NAME = "incarnations";
    /** A node that cannot register may restart any number of times. */
    private static final int MAX_UNCONFIRMED = 1000;

    private final Path file;
    private final List<String> incarnations = new ArrayList<>();
    /** The last incarnation id written to each log directory, by path. */
    private final Map<String, String> stamped = new TreeMap<>();

    /** False if an earlier process could not write the history. */
    private final boolean known;

    StartHistory(Path dataDirectory) throws IOException {
        this.file = dataDirectory.resolve(NAME);
        List<String> lines = lines(file);
        this.known = !lines.isEmpty() || Files.notExists(file);
        for (String line : lines) {
            int space = line.indexOf(' ');
            if (space < 0) {
                incarnations.add(line);
            } else {
                stamped.put(line.substring(space + 1), line.substring(0, space));
            }
        }
    }

    /** Returns whether that log directory is known to be older than the data directory. */
    boolean isStaleCopy(Path logDirectory) throws IOException {
        String expected = stamped.get(logDirectory.toString());
        return expected != null && !lines(logDirectory.resolve(NAME)).contains(expected);
    }

    /**
     * Adds this process. Durable on return.
     *
     * @return the processes that may have registered last, with this one; empty if that is unknown
     */
    Set<Uuid> started(Uuid incarnation, List<Path> logDirectories) {
        for (Path directory : logDirectories) {
            String before = stamped.remove(directory.toString());
            // Keep the previous id too: the data directory expects it until its own file is written.
            if (write(directory.resolve(NAME), (before == null ? "" : before + "\n") + incarnation + "\n")) {
                stamped.put(directory.toString(), incarnation.toString());
            }
        }
        incarnations.add(incarnation.toString());
        if (incarnations.size() > MAX_UNCONFIRMED) {
            // The first is the last one that is known to have registered.
            incarnations.remove(1);
        }
        if (!known) {
            return Set.of();
        }
        store();
        return incarnations.stream().flatMap(id -> parse(id).stream()).collect(Collectors.toSet());
    }

    /** The registration of this process is committed, so the earlier ones no longer matter. */
    void registered(Uuid incarnation) {
        incarnations.clear();
        incarnations.add(incarnation.toString());
        store();
    }

    private void store() {
        StringBuilder content = new StringBuilder();
        incarnations.forEach(id -> content.append(id).append('\n'));
        stamped.forEach((directory, id) ->
                content.append(id).append(' ').append(directory).append('\n'));
        if (!write(file, content.toString())) {
            try {
                Files.write(file, new byte[0]);
                DurableFile.sync(file);
            } catch (IOException e) {
                LOG.warn("cannot empty {}, so the next start will count as a restore: {}", file, e.toString());
            }
        }
    }

    private static boolean write(Path file, String content) {
        try {
            DurableFile.replace(file, content);
            return true;
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, e.toString());
            return false;
        }
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    /** Ignores a damaged line. */
    private static List<Uuid> parse(String id) {
        try {
            return List.of(Uuid.fromString(id));
        } catch (IllegalArgumentException _) {
            return List.of();
        }
    }
}
