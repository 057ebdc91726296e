package io.millrace.broker.coordinator;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.LeadershipListener;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.Partitions;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The partitions of a store, all led by this node.
 *
 * @param hasSuccessors whether it claims that other nodes could take over their leadership
 */
public record LocalLeaderPartitions(LogStore store, boolean hasSuccessors) implements Partitions {

    private static Uuid id(String topic) {
        return new Uuid(7, topic.hashCode());
    }

    @Override
    public Optional<LedPartition> leader(TopicPartition partition) {
        return store.log(partition).map(log -> new LedPartition(log, 0));
    }

    @Override
    public Collection<PartitionLog> logs() {
        return store.logs();
    }

    @Override
    public int ensureInternal(String topic, int partitions, Map<String, String> config) {
        store.create(
                IntStream.range(0, partitions)
                        .mapToObj(index -> new TopicPartition(topic, index))
                        .toList(),
                id(topic),
                LogConfig.defaults());
        return partitions;
    }

    @Override
    public void tell(LeadershipListener listener) {
        store.logs().stream()
                .sorted(Comparator.comparing(log -> log.topicPartition().partition()))
                .forEach(log -> listener.onElected(new LedPartition(log, 0)));
    }

    @Override
    public OptionalInt leaderNode(TopicPartition partition) {
        return store.log(partition).isPresent() ? OptionalInt.of(1) : OptionalInt.empty();
    }

    @Override
    public Optional<Uuid> topicId(String topic) {
        return Optional.of(id(topic));
    }

    @Override
    public OptionalLong takeProducerIds(int count) {
        return OptionalLong.empty();
    }

    @Override
    public void onTopicDeleted(Consumer<String> listener) {
        // No topic is ever deleted.
    }
}
