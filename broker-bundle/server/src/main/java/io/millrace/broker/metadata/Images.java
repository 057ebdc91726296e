package io.millrace.broker.metadata;

import java.util.List;

/** The image that is in force, and the way to another one. Any thread reads it; changes come one at a time. */
public interface Images extends AutoCloseable {

    ClusterImage image();

    /**
     * Puts the records in force as one change: there is no image with some of them only. Blocks until they are durable and this node follows them.
     *
     * @param decidedBy the image by which the records were decided
     * @throws ImageChangedException if another one is in force by now; nothing has changed then
     * @throws JournalFullException  if there is no space; nothing has changed then
     * @throws org.apache.kafka.common.errors.ApiException if it is unknown whether they are in force, or will be
     */
    void commit(ClusterImage decidedBy, List<MetadataRecord> records);

    @Override
    void close();

    /** Has what runs on this node follow the image. Called by one thread at a time, in the order of the changes. */
    @FunctionalInterface
    interface Follower {

        /** @param records that made the one of the other; null if it is not known how that came */
        void changed(ClusterImage before, ClusterImage after, List<MetadataRecord> records);
    }
}
