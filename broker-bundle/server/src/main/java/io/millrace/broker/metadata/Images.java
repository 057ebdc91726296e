package io.millrace.broker.metadata;

import java.util.List;

/** Holds the current metadata image and commits changes to it. Any thread may read; changes come one at a time. */
public interface Images extends AutoCloseable {

    ClusterImage image();

    /**
     * Commits the records atomically. Blocks until they are durable and applied on this node.
     *
     * @param base the image on which the records are based
     * @throws ImageChangedException if that image is no longer current; nothing has changed then
     * @throws JournalFullException if the disk is full; nothing has changed then
     * @throws org.apache.kafka.common.errors.ApiException if the outcome is unknown
     */
    void commit(ClusterImage base, List<MetadataRecord> records);

    @Override
    void close();

    /** Applies image changes to this node. Called by one thread at a time, in commit order. */
    @FunctionalInterface
    interface Listener {

        /** @param records the records that turned {@code before} into {@code after}; null if unknown */
        void onChange(ClusterImage before, ClusterImage after, List<MetadataRecord> records);
    }
}
