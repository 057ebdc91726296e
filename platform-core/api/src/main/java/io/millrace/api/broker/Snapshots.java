package io.millrace.api.broker;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Snapshots of the partitions that this node leads, for a backup. An OSGi service of the built-in broker. Thread-safe.
 *
 * <p>The snapshots of all nodes show one instant if the caller completes {@link #prepare} on all nodes, then
 * {@link #pause} on all, then {@link #cut} on all, and each partition is in exactly one result. An {@link IOException}
 * means that this snapshot is unusable, and that a new one may succeed.
 */
public interface Snapshots {

    /**
     * @param startOffset where the records to copy begin
     * @param bytes the size of its log on this node
     * @param remote the records before the start offset; null if there are none
     */
    record Partition(
            String topic,
            String topicId,
            int partition,
            int leaderEpoch,
            long startOffset,
            long endOffset,
            long bytes,
            Remote remote) {

        public Partition(
                String topic,
                String topicId,
                int partition,
                int leaderEpoch,
                long startOffset,
                long endOffset,
                long bytes) {
            this(topic, topicId, partition, leaderEpoch, startOffset, endOffset, bytes, null);
        }
    }

    /**
     * Offsets in tiered storage. A backup may refer to them once it has {@linkplain BackupPins#widen pinned} them and
     * {@link #confirm} has succeeded.
     *
     * @param url of the store
     * @param segments opaque, for a restore
     */
    record Remote(String url, long startOffset, long endOffset, byte[] segments) {}

    /**
     * The metadata that does not depend on the cluster's nodes.
     *
     * @param records opaque, for a restore
     */
    record Metadata(byte[] records, Map<String, Topic> topics) {}

    record Topic(String id, int partitions) {}

    /** Opens the log files, so that retention, compaction and deletion no longer affect the snapshot. */
    void prepare(String id) throws IOException;

    /** Holds back new appends until {@link #cut}, for two seconds at most. */
    void pause(String id) throws IOException;

    /** Fixes the end offsets, lets appends continue, and waits until everything before those offsets is committed. */
    List<Partition> cut(String id) throws IOException, InterruptedException;

    /**
     * Returns whole batches, beginning with the first that ends after the offset. Empty at the end of the snapshot.
     *
     * @param maxBytes exceeded only by a single batch
     */
    byte[] read(String id, String topic, int partition, long offset, int maxBytes) throws IOException;

    /** Checks that none of the remote segments has been deleted since the snapshot. Blocks for the store. */
    default void confirm(String id) throws IOException {
        throw new IOException("this broker has no tiered storage");
    }

    /** A snapshot that is neither read nor renewed is released after five minutes. */
    void renew(String id) throws IOException;

    /** Does nothing if there is no such snapshot. */
    void release(String id);

    /** @param leaderEpoch the highest of all partitions; a restored node leads in later epochs */
    Metadata metadata(int leaderEpoch);
}
