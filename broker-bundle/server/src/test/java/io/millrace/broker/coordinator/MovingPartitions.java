package io.millrace.broker.coordinator;

import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.LeadershipListener;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.Partitions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The partitions of a store, whose leadership a test moves away from this node and back. Another node leads the rest.
 */
public final class MovingPartitions implements Partitions {

    private final LocalLeaderPartitions local;
    private final Map<TopicPartition, Optional<LedPartition>> moved = new ConcurrentHashMap<>();
    private final List<LeadershipListener> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean leased = true;

    public MovingPartitions(LogStore store) {
        this.local = new LocalLeaderPartitions(store, true);
    }

    public void lease(boolean valid) {
        leased = valid;
    }

    @Override
    public boolean mayLead() {
        return leased;
    }

    public void lose(PartitionLog log) {
        LedPartition led = leader(log.topicPartition()).orElseThrow();
        moved.put(log.topicPartition(), Optional.empty());
        log.follow(log.highWatermark());
        listeners.forEach(listener -> listener.onResigned(led));
    }

    public void lead(PartitionLog log, int epoch) {
        LedPartition led = new LedPartition(log, epoch);
        log.lead(epoch, null, Long.MAX_VALUE);
        moved.put(log.topicPartition(), Optional.of(led));
        listeners.forEach(listener -> listener.onElected(led));
    }

    @Override
    public Optional<LedPartition> leader(TopicPartition partition) {
        return moved.getOrDefault(partition, local.leader(partition));
    }

    @Override
    public OptionalInt leaderNode(TopicPartition partition) {
        return OptionalInt.of(leader(partition).isPresent() ? 1 : 2);
    }

    @Override
    public void tell(LeadershipListener listener) {
        listeners.add(listener);
        local.tell(listener);
    }

    @Override
    public boolean hasSuccessors() {
        return local.hasSuccessors();
    }

    @Override
    public Collection<PartitionLog> logs() {
        return local.logs();
    }

    @Override
    public int ensureInternal(String topic, int partitions, Map<String, String> config) {
        return local.ensureInternal(topic, partitions, config);
    }

    @Override
    public Optional<Uuid> topicId(String topic) {
        return local.topicId(topic);
    }

    @Override
    public OptionalLong takeProducerIds(int count) {
        return local.takeProducerIds(count);
    }

    @Override
    public void onTopicDeleted(Consumer<String> listener) {
        local.onTopicDeleted(listener);
    }
}
