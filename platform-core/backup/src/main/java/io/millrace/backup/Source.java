package io.millrace.backup;

import io.millrace.api.broker.BackupPins;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The running cluster that a backup copies. Thread-safe. */
public interface Source {

    /** The snapshot cannot be taken or read any more, but a new one may succeed. */
    final class UnavailableException extends IOException {

        private static final long serialVersionUID = 1;

        public UnavailableException(String message) {
            super(message);
        }
    }

    record Snapshot(
            String id,
            String clusterId,
            boolean secured,
            byte[] metadata,
            List<Partition> partitions,
            List<File> files) {

        /** Returns the nodes that serve its partitions. */
        public Set<Integer> nodes() {
            return partitions.stream().map(Partition::node).collect(Collectors.toSet());
        }
    }

    /** @param path relative to the data directory, with slashes */
    record File(String path, long size, String sha256) {}

    /** @param startOffset the first offset to copy */
    record Partition(
            int node,
            String topic,
            String topicId,
            int index,
            int leaderEpoch,
            long startOffset,
            long endOffset,
            long bytes,
            Optional<Remote> remote) {}

    /** See {@link Manifest.Remote}. */
    record Remote(String url, long startOffset, long endOffset, byte[] segments) {}

    Snapshot snapshot() throws IOException;

    /** Returns whole batches, beginning with the first that ends after the offset; empty if there is none. */
    byte[] records(Snapshot snapshot, Partition partition, long offset) throws IOException;

    /** Returns some of the file's bytes; empty at its end. */
    byte[] file(Snapshot snapshot, String path, long from) throws IOException;

    /** Keeps the snapshot's remote segments from being deleted, and confirms that they still exist. */
    default void pin(Snapshot snapshot, BackupPins.Holding holding) throws IOException {
        throw new IOException("this source cannot pin remote segments");
    }

    /** @see BackupPins#narrow */
    default void narrowPin(Snapshot snapshot, BackupPins.Holding holding) throws IOException {}

    /** Keeps the snapshot for another five minutes. */
    void renew(Snapshot snapshot) throws IOException;

    void release(Snapshot snapshot) throws IOException;
}
