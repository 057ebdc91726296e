package io.millrace.api.broker;

import io.millrace.api.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Reads the parts of a backup that are in the broker's own formats. It needs no running node: the command line loads
 * the implementation from the broker's jar. Thread-safe.
 */
public interface BackupReader {

    /** Receives one record batch, from position 0 to the limit. It may change the bytes, but not keep them. */
    @FunctionalInterface
    interface Sink {
        void accept(ByteBuffer batch) throws IOException;
    }

    /** The batches that a backup has copied of one partition. */
    @FunctionalInterface
    interface Batches {

        /** Reads all batches that end after the offset. */
        void read(long offset, Sink sink) throws IOException;
    }

    /**
     * The remote segments of one partition that a backup refers to.
     *
     * @param clusterId of the cluster that was backed up
     * @param manifest opaque; from {@link Snapshots.Remote#segments}
     */
    record RemoteLog(ObjectStore store, String clusterId, String topicId, int partition, byte[] manifest) {}

    /**
     * @param replicationFactor empty if it follows the size of the cluster
     * @param config the settings that were set on the topic
     * @param isComplete false if the topic was itself being restored
     */
    record Topic(int partitions, OptionalInt replicationFactor, Map<String, String> config, boolean isComplete) {}

    /** @param metadata from {@link Snapshots#metadata} */
    Optional<Topic> topic(byte[] metadata, String name);

    /**
     * Returns the producers whose transactions were being committed, by partition of the topic.
     *
     * @param transactionLog the partitions of {@code __transaction_state}
     */
    Map<Integer, Set<Long>> committingProducers(String topic, List<Batches> transactionLog) throws IOException;

    /**
     * Reads the batches that a {@code read_committed} consumer sees once all transactions have ended, without their
     * producers. The last one ends at the partition's end offset, and is empty if no record does.
     *
     * @param remote null if the partition has no remote segments
     * @param committing from {@link #committingProducers}; all other open transactions count as aborted
     * @param offset batches that end by it are left out
     */
    void readCommitted(RemoteLog remote, Batches copied, Set<Long> committing, long offset, long endOffset, Sink sink)
            throws IOException;

    /**
     * Downloads the objects that this reader has not verified yet, and checks their checksums. Fails with the name of
     * one that is missing or damaged.
     */
    void verify(RemoteLog remote) throws IOException;
}
