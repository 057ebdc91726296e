package io.millrace.api.log;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The partitions of the cluster, for those who read and write in this process: those that this node leads without a socket. Thread-safe. */
public interface LocalLogs {

    /** The names of all topics but Kafka's internal ones. */
    Set<String> topics();

    /** @return how many partitions the topic has; empty if there is no such topic */
    OptionalInt partitions(String topic);

    /** @return what tells the topic from an earlier one of its name, as Kafka's tools write it (KIP-516); empty if there is no such topic */
    Optional<String> topicId(String topic);

    /** Returns the partitions of the topic that have no leader. Unlike a read, this does not wait for one. */
    default List<Integer> offlinePartitions(String topic) {
        return List.of();
    }

    /** On an external cluster, topic metadata is cached for a second. After this call, it is fetched again before its next use. */
    default void invalidateMetadata() {
    }

    /** As {@link #invalidateMetadata()}, for one topic and without the list of {@link #topics}. */
    default void invalidateMetadata(String topic) {
    }

    /** @return a reader of the partition, which goes on when another node leads it; empty if there is no such partition */
    Optional<LogReader> reader(String topic, int partition);

    /**
     * A writer under a transactional id. {@link LogWriter#open} comes first.
     *
     * @param clientId by which it is limited and counted, as a Kafka client is
     * @return empty if a Kafka client has to be taken instead: where the partitions are in no node of the platform, or nodes of a cluster hold clients to
     *         quotas. A writer that is there when other nodes join the first one is refused what that one does not lead any more; the next one reaches them.
     */
    Optional<LogWriter> writer(String clientId, String transactionalId);

    /**
     * As above, for somebody to whom access rules may deny what he writes and commits.
     *
     * @param principal as these rules have it, such as {@code Job:orders}
     */
    default Optional<LogWriter> writer(String principal, String clientId, String transactionalId) {
        return writer(clientId, transactionalId);
    }
}
