package io.millrace.launcher;

import io.millrace.api.lock.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A process that holds a data directory but is not an {@link Instance} yet.
 *
 * @param reason what its broker is waiting for; empty if it has not said so
 */
public record StartingNode(long pid, String reason) {

    /** Returns empty if no process holds the directory, or if that process has started. */
    public static Optional<StartingNode> on(Path data) {
        if (!DataFolder.isHeld(data) || Instance.on(data).isPresent()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new StartingNode(
                    Long.parseLong(ProcessLock.owner(data.resolve("run").resolve("lock"))), reason(data)));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** The broker writes this file while it waits for other nodes. */
    static Path reasonFile(Path data) {
        return data.resolve("run").resolve("starting");
    }

    private static String reason(Path data) {
        try {
            return Files.readString(reasonFile(data)).strip();
        } catch (IOException _) {
            return "";
        }
    }

    public String describe(Path data) {
        return "the node in " + data + " (process " + pid + ") is still starting"
                + (reason.isEmpty() ? "" : ": " + reason);
    }
}
