package io.millrace.cli;

import io.millrace.launcher.Instance;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The data folders of the nodes that this user started on this machine, so that commands find them from any folder. It is a convenience:
 * where it cannot be written there is none.
 */
final class StartedNodes {

    private final Path folder;

    /** @param folder with a file for each node, whose content is the path of its data; need not exist */
    StartedNodes(Path folder) {
        this.folder = folder;
    }

    static StartedNodes ofUser() {
        String state = System.getenv("XDG_STATE_HOME");
        Path base = state == null || !state.startsWith("/") ? Path.of(System.getProperty("user.home"), ".local", "state") : Path.of(state);
        return new StartedNodes(base.resolve("millrace").resolve("nodes"));
    }

    void add(Path data) {
        try {
            // What killed processes left.
            running();
            Files.createDirectories(folder);
            Files.writeString(folder.resolve(UUID.nameUUIDFromBytes(data.toString().getBytes(StandardCharsets.UTF_8)).toString()), data.toString());
        } catch (IOException _) {
            // Then --data has to be given.
        }
    }

    /**
     * Forgets those that have ended.
     *
     * @return the one that was started last at the end
     */
    List<Path> running() {
        List<Path> running = new ArrayList<>();
        if (!Files.isDirectory(folder)) {
            return running;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted(Comparator.comparing(StartedNodes::since)).toList()) {
                Path data = Path.of(Files.readString(file));
                if (Instance.on(data).isPresent()) {
                    running.add(data);
                } else {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException | InvalidPathException _) {
            // Those that were read count.
        }
        return running;
    }

    private static FileTime since(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException _) {
            return FileTime.fromMillis(0);
        }
    }
}
