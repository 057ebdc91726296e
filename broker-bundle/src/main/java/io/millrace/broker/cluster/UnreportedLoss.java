package io.millrace.broker.cluster;

import io.millrace.broker.control.Registration.Kept;
import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Marker files for what log recovery found and the controller does not know yet. Recovery repairs the logs, so a node
 * that restarts before it has registered would otherwise report complete logs and could be elected leader. The files
 * are empty, so that they can be created on a full disk.
 */
public final class UnreportedLoss {

    private final Path directory;
    private final Path lostRecords;
    private final Path uncleanShutdown;

    public UnreportedLoss(Path directory) {
        this.directory = directory;
        this.lostRecords = directory.resolve("unreported-lost-records");
        this.uncleanShutdown = directory.resolve("unreported-unclean-shutdown");
    }

    /** @return the worst of {@code found} and of what earlier starts found since the last {@link #reported} */
    public Kept record(Kept found) {
        try {
            switch (found) {
                case LESS -> DurableFile.replace(lostRecords, "");
                case DURABLE -> DurableFile.replace(uncleanShutdown, "");
                case ALL -> {}
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the result of log recovery in " + directory + ": " + e, e);
        }
        return Files.exists(lostRecords) ? Kept.LESS : Files.exists(uncleanShutdown) ? Kept.DURABLE : Kept.ALL;
    }

    /** The node's registration is committed. */
    public void reported() {
        try {
            boolean lost = Files.deleteIfExists(lostRecords);
            if (Files.deleteIfExists(uncleanShutdown) || lost) {
                DurableFile.syncFolder(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the markers of log recovery in " + directory + ": " + e, e);
        }
    }
}
