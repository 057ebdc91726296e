package io.millrace.broker.metadata;

import io.millrace.broker.log.LogStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and deletes topics and adds partitions to them. Thread-safe; blocks until a change is durable and this node's logs follow. */
public final class TopicChanges {

    private static final Logger LOG = LoggerFactory.getLogger(TopicChanges.class);

    private final MetadataWriter writer;
    private final NodeFollower follower;
    private final LogStore store;

    TopicChanges(MetadataWriter writer, NodeFollower follower, LogStore store) {
        this.writer = writer;
        this.follower = follower;
        this.store = store;
    }

    /**
     * @return the properties as they are to be stored
     * @throws InvalidConfigurationException naming the first property that is unknown or has a wrong value
     */
    public Map<String, String> checkConfig(Map<String, String> config) {
        return follower.defaults().check(config);
    }

    /**
     * Where new partitions go.
     *
     * @param factor replicas of each; {@link Replication#BY_NODES} if nobody said
     * @return empty if this node is alone, and has them all
     * @throws InvalidReplicationFactorException if there are not so many nodes
     */
    public List<PartitionState> place(int partitions, int factor) {
        ClusterImage now = writer.image();
        return now.nodes().isEmpty() ? List.of() : Placement.place(now, partitions, factor);
    }

    /** The topic of that name, which is created if there is none. */
    public TopicImage ensure(String name, int partitions, Map<String, String> config) {
        Optional<TopicImage> known = writer.image().topic(name);
        if (known.isPresent()) {
            return known.get();
        }
        try {
            return create(name, partitions, config);
        } catch (TopicExistsException meanwhile) {
            return writer.image().topic(name).orElseThrow(() -> meanwhile);
        }
    }

    /** As {@link #create(String, int, List, boolean, Map)}, with as many replicas as is usual with so many nodes. */
    public TopicImage create(String name, int partitions, Map<String, String> config) {
        return create(name, partitions, place(partitions, Replication.BY_NODES), false, config);
    }

    /**
     * Fails as {@link TopicRules#checkNew} and {@link #checkConfig} do.
     *
     * @param placed as {@link #place} has it
     * @param fixed  whether the number of replicas stays as it is when nodes come
     */
    public TopicImage create(String name, int partitions, List<PartitionState> placed, boolean fixed, Map<String, String> config) {
        return writer.change(now -> {
            TopicRules.checkNew(now, name, partitions);
            Map<String, String> checked = checkConfig(config);
            if (!Topic.isInternal(name)) {
                store.checkSpace();
            }
            Uuid id = Uuid.randomUuid();
            List<MetadataRecord> records = with(new MetadataRecord.TopicCreated(id, name, partitions, now.starts(), checked), id, 0,
                    live(now, placed, partitions, fixed ? 1 : Replication.BY_NODES));
            if (fixed && !now.nodes().isEmpty()) {
                records.add(new MetadataRecord.ReplicationFixed(id));
            }
            writer.commit(now, records);
            LOG.info("topic {} created with {} partitions, id {}", name, partitions, id);
            return existing(writer.image(), id);
        });
    }

    /**
     * Fails as {@link TopicRules#checkPartitions} does.
     *
     * @param count  of all that the topic is to have
     * @param placed the new ones, as {@link #place} has it
     */
    public void addPartitions(Uuid id, int count, List<PartitionState> placed) {
        writer.change(now -> {
            TopicImage before = existing(now, id);
            TopicRules.checkPartitions(before, count);
            store.checkSpace();
            writer.commit(now, with(new MetadataRecord.PartitionsAdded(id, count), id, before.partitions(),
                    live(now, placed, count - before.partitions(), now.partition(before, 0).replicas().size())));
            LOG.info("topic {} has {} partitions now", before.name(), count);
            return null;
        });
    }

    public void delete(Uuid id) {
        writer.change(now -> {
            TopicImage topic = existing(now, id);
            writer.commit(now, List.of(new MetadataRecord.TopicDeleted(id)));
            LOG.info("topic {} deleted, id {}", topic.name(), id);
            return null;
        });
    }

    /**
     * A node may have gone since the partitions were placed: nobody would elect another leader for those that it was to lead. Or this node was alone then, and
     * is not any more.
     *
     * @param factor replicas of each partition in that case
     */
    private static List<PartitionState> live(ClusterImage now, List<PartitionState> placed, int partitions, int factor) {
        if (placed.isEmpty() && !now.nodes().isEmpty()) {
            return Placement.place(now, partitions, factor);
        }
        return placed.stream().map(state -> {
            List<Integer> there = state.isr().stream().filter(now::isLive).toList();
            return there.isEmpty() || there.size() == state.isr().size() ? state : PartitionState.created(state.replicas(), there);
        }).toList();
    }

    private static List<MetadataRecord> with(MetadataRecord first, Uuid topic, int from, List<PartitionState> placed) {
        List<MetadataRecord> records = new ArrayList<>(List.of(first));
        for (PartitionState state : placed) {
            records.add(new MetadataRecord.PartitionSet(topic, from + records.size() - 1, state));
        }
        return records;
    }

    private static TopicImage existing(ClusterImage image, Uuid id) {
        return image.topic(id).orElseThrow(() -> new UnknownTopicIdException("there is no topic of id " + id));
    }
}
