package io.millrace.broker.metadata;

import io.millrace.broker.log.LogStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes topics, and adds partitions. Thread-safe; blocks until a change is durable and applied to this
 * node's logs.
 */
public final class TopicChanges {

    private static final Logger LOG = LoggerFactory.getLogger(TopicChanges.class);

    private final MetadataWriter writer;
    private final MetadataPublisher publisher;
    private final LogStore store;

    TopicChanges(MetadataWriter writer, MetadataPublisher publisher, LogStore store) {
        this.writer = writer;
        this.publisher = publisher;
        this.store = store;
    }

    /**
     * @return the settings in the form in which they are stored
     * @throws InvalidConfigurationException naming the first setting that is unknown or has an invalid value
     */
    public Map<String, String> checkConfig(String topic, Map<String, String> config) {
        MetadataVersion.checkTopicConfig(writer.image(), config);
        Map<String, String> checked = publisher.defaults().check(config);
        TieredTopics.check(writer.image(), publisher.settings(), topic, Map.of(), checked);
        return checked;
    }

    /**
     * Chooses the replicas of new partitions.
     *
     * @param factor the replication factor; {@link Replication#BY_CLUSTER_SIZE} if none was requested
     * @return empty on a standalone node, which hosts all partitions
     * @throws InvalidReplicationFactorException if there are too few nodes
     */
    public List<PartitionState> place(int partitions, int factor) {
        ClusterImage image = writer.image();
        return image.nodes().isEmpty() ? List.of() : Placement.place(image, partitions, factor);
    }

    /** Returns the topic with that name, creating it if it does not exist. */
    public TopicImage ensure(String name, int partitions, Map<String, String> config) {
        Optional<TopicImage> known = writer.image().topic(name);
        if (known.isPresent()) {
            return known.get();
        }
        try {
            return create(name, partitions, config);
        } catch (TopicExistsException e) {
            return writer.image().topic(name).orElseThrow(() -> e);
        }
    }

    /** Like {@link #create(String, int, List, boolean, boolean, Map)}, with the default replication factor. */
    public TopicImage create(String name, int partitions, Map<String, String> config) {
        return create(name, partitions, place(partitions, Replication.BY_CLUSTER_SIZE), false, false, config);
    }

    /**
     * Creates a topic. Fails as {@link TopicRules#checkNew} and {@link #checkConfig} do.
     *
     * @param placed the result of {@link #place}
     * @param fixed whether the replication factor stays the same when nodes join
     * @param pinned whether the client has chosen the replicas
     */
    public TopicImage create(
            String name,
            int partitions,
            List<PartitionState> placed,
            boolean fixed,
            boolean pinned,
            Map<String, String> config) {
        return create(
                name,
                partitions,
                placed,
                fixed,
                config,
                (image, id) -> pinned ? PinnedPartitions.pin(image, id, 0, partitions) : List.of());
    }

    /** @param more returns further records for the new topic's id, which take effect together with the topic */
    public TopicImage create(
            String name,
            int partitions,
            List<PartitionState> placed,
            boolean fixed,
            Map<String, String> config,
            BiFunction<ClusterImage, Uuid, List<MetadataRecord>> more) {
        return writer.change(image -> {
            TopicRules.checkNew(image, name, partitions);
            Map<String, String> checked = checkConfig(name, config);
            if (!Topic.isInternal(name)) {
                store.checkSpace();
            }
            Uuid id = Uuid.randomUuid();
            List<MetadataRecord> records = with(
                    new MetadataRecord.TopicCreated(id, name, partitions, image.starts(), checked),
                    id,
                    0,
                    adjustPlacement(image, placed, partitions, fixed ? 1 : Replication.BY_CLUSTER_SIZE));
            records.addAll(TieredTopics.onChange(image, id, Map.of(), checked));
            if (fixed && !image.nodes().isEmpty()) {
                records.add(new MetadataRecord.ReplicationFixed(id));
            }
            records.addAll(more.apply(image, id));
            writer.commit(image, records);
            LOG.info("topic {} created with {} partitions, id {}", name, partitions, id);
            return existing(writer.image(), id);
        });
    }

    /**
     * Adds partitions. Fails as {@link TopicRules#checkPartitions} does.
     *
     * @param count the new total number of partitions
     * @param placed the result of {@link #place} for the new partitions
     * @param pinned whether the client has chosen their replicas
     */
    public void addPartitions(Uuid id, int count, List<PartitionState> placed, boolean pinned) {
        writer.change(image -> {
            TopicImage before = existing(image, id);
            TopicRules.checkPartitions(before, count);
            store.checkSpace();
            List<MetadataRecord> records = with(
                    new MetadataRecord.PartitionsAdded(id, count),
                    id,
                    before.partitions(),
                    adjustPlacement(
                            image,
                            placed,
                            count - before.partitions(),
                            image.partition(before, 0).replicas().size()));
            if (pinned) {
                records.addAll(PinnedPartitions.pin(image, id, before.partitions(), count));
            }
            writer.commit(image, records);
            LOG.info("topic {} has {} partitions now", before.name(), count);
            return null;
        });
    }

    public void delete(Uuid id) {
        writer.change(image -> {
            TopicImage topic = existing(image, id);
            List<MetadataRecord> records = new ArrayList<>(PinnedPartitions.unpin(image, id));
            records.addAll(TopicImport.end(image, topic.name()));
            records.add(new MetadataRecord.TopicDeleted(id));
            records.addAll(MirrorMarks.onDeletion(image, topic.name()));
            writer.commit(image, records);
            LOG.info("topic {} deleted, id {}", topic.name(), id);
            return null;
        });
    }

    /**
     * Adjusts a placement to the current image. A node may have been fenced since, and no election would replace it as
     * the leader of the new partitions. Or this node was standalone then, and has since bootstrapped a cluster.
     *
     * @param factor the replication factor for the second case
     */
    private static List<PartitionState> adjustPlacement(
            ClusterImage image, List<PartitionState> placed, int partitions, int factor) {
        if (placed.isEmpty() && !image.nodes().isEmpty()) {
            return Placement.place(image, partitions, factor);
        }
        return placed.stream()
                .map(state -> {
                    List<Integer> liveIsr =
                            state.isr().stream().filter(image::isLive).toList();
                    return liveIsr.isEmpty() || liveIsr.size() == state.isr().size()
                            ? state
                            : PartitionState.created(state.replicas(), liveIsr);
                })
                .toList();
    }

    private static List<MetadataRecord> with(MetadataRecord first, Uuid topic, int from, List<PartitionState> placed) {
        List<MetadataRecord> records = new ArrayList<>(List.of(first));
        for (PartitionState state : placed) {
            records.add(new MetadataRecord.PartitionSet(topic, from + records.size() - 1, state));
        }
        return records;
    }

    private static TopicImage existing(ClusterImage image, Uuid id) {
        return image.topic(id).orElseThrow(() -> new UnknownTopicIdException("topic id " + id + " does not exist"));
    }
}
