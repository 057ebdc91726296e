package io.millrace.broker.metadata;

import io.millrace.broker.log.PartitionLog;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The partitions this node leads, and the creation of internal topics. Thread-safe. */
public interface Partitions {

    Optional<LedPartition> leader(TopicPartition partition);

    default Optional<PartitionLog> log(TopicPartition partition) {
        return leader(partition).map(LedPartition::log);
    }

    /** The logs of all of them, of internal topics, too, as of now. */
    Collection<PartitionLog> logs();

    /** Creates the topic if need be; blocks until that is durable. @return how many partitions it has */
    int ensureInternal(String topic, int partitions, Map<String, String> config);

    /** Tells of all partitions that this node leads, before it returns, and of each change. */
    void tell(LeadershipListener listener);

    /** Which node leads the partition, or {@link PartitionState#NO_LEADER}; empty if there is no such partition. */
    OptionalInt leaderNode(TopicPartition partition);

    /** Whether the topic is a read-only mirror. */
    default boolean isMirror(String topic) {
        return false;
    }

    /** Empty if there is no such topic. */
    Optional<Uuid> topicId(String topic);

    /** @see TopicImport */
    default boolean isImporting(String topic) {
        return false;
    }

    /** False while this node has no lease: others may lead by now what it holds to be its own. */
    default boolean mayLead() {
        return true;
    }

    /** Whether another node may go on with what this one does. */
    default boolean hasSuccessors() {
        return false;
    }

    /**
     * Producer ids that nobody else gets; blocks until that is durable.
     *
     * @return the first of so many; empty if this node is alone, and gives them out itself
     */
    OptionalLong takeProducerIds(int count);

    /** Called with the name after a topic was deleted, off the request path. */
    void onTopicDeleted(java.util.function.Consumer<String> listener);
}
