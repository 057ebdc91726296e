package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A marker file in the broker's data directory, which records that this node's cluster was founded from a seed list and
 * that some seeds may not have joined yet. It keeps a restarted founder from serving alone.
 */
record FormingMarker(Path data) {

    private Path file() {
        return data.resolve("forming");
    }

    boolean exists() {
        return Files.exists(file());
    }

    void create() {
        try {
            DurableFile.replace(file(), "");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file() + ": " + e, e);
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(file());
            DurableFile.syncFolder(data);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file() + ": " + e, e);
        }
    }
}
