package io.millrace.broker.metadata;

import io.millrace.broker.quota.ClientQuotas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** The cluster at one point of the journal. Immutable; the same records in the same order make the same image everywhere. */
public final class ClusterImage {

    public static final ClusterImage EMPTY = new ClusterImage(new Starts(0, PartitionState.NO_LEADER), TopicImages.NONE, ClientQuotas.NONE,
            ResourceConfigs.EMPTY, ClusterNodes.NONE, PartitionStates.NONE, SharedValues.NONE);

    /**
     * Of a node that is alone.
     *
     * @param count how often it started
     * @param node  the one that started last
     */
    private record Starts(int count, int node) {
    }

    private final Starts starts;
    private final TopicImages topics;
    private final ClientQuotas quotas;
    private final ResourceConfigs resources;
    private final ClusterNodes nodes;
    private final PartitionStates partitions;
    private final SharedValues values;

    private ClusterImage(Starts starts, TopicImages topics, ClientQuotas quotas, ResourceConfigs resources, ClusterNodes nodes, PartitionStates partitions,
            SharedValues values) {
        this.starts = starts;
        this.topics = topics;
        this.quotas = quotas;
        this.resources = resources;
        this.nodes = nodes;
        this.partitions = partitions;
        this.values = values;
    }

    /** What others than the broker keep here. */
    public SharedValues values() {
        return values;
    }

    public ClientQuotas quotas() {
        return quotas;
    }

    public Optional<TopicImage> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    public Optional<TopicImage> topic(Uuid id) {
        return Optional.ofNullable(topics.get(id));
    }

    /** All topics by name. */
    public Collection<TopicImage> topics() {
        return topics.all();
    }

    /** The configuration of what is no topic. */
    public ResourceConfigs resources() {
        return resources;
    }

    /** The nodes that registered; empty if a node is alone. */
    public ClusterNodes nodes() {
        return nodes;
    }

    /** Whether clients are to look for the node; one that is alone has no lease and needs none. */
    public boolean isLive(int node) {
        return nodes.isEmpty() || nodes.isLive(node);
    }

    /** That no node of several has taken. */
    public long nextProducerId() {
        return nodes.nextProducerId();
    }

    /** How often the node that leads everything has started. */
    int starts() {
        return starts.count;
    }

    /** Who has and who leads the partition, which must be one of the topic's: as the controller set it, or else the node that is alone. */
    public PartitionState partition(TopicImage topic, int index) {
        PartitionState set = partitions.get(topic.id(), index);
        return set != null ? set : PartitionState.standalone(starts.node, starts.count - topic.bornAt());
    }

    /** Whether the number of its replicas follows the number of nodes, since nobody chose it. */
    public boolean followsNodes(TopicImage topic) {
        return !partitions.isFixed(topic.id());
    }

    /** @throws IllegalStateException if the record does not fit, which means that the journal is not the one this image came from */
    public ClusterImage with(MetadataRecord record) {
        return switch (record) {
            case MetadataRecord.StartsCounted counted -> with(new Starts(counted.starts(), starts.node));
            case MetadataRecord.LeaderStarted started -> with(new Starts(starts.count + 1, started.nodeId()));
            case MetadataRecord.TopicCreated created -> {
                if (topics.get(created.name()) != null) {
                    throw new IllegalStateException("metadata journal: topic " + created.name() + " is created twice");
                }
                yield with(topics.with(new TopicImage(created.id(), created.name(), created.partitions(), created.bornAt(), created.config())));
            }
            case MetadataRecord.TopicDeleted deleted ->
                    new ClusterImage(starts, topics.without(deleted.id()), quotas, resources, nodes, partitions.without(deleted.id()), values);
            case MetadataRecord.PartitionsAdded added -> with(topics.with(topics.existing(added.id()).withPartitions(added.partitions())));
            case MetadataRecord.TopicConfigured configured -> with(topics.with(topics.existing(configured.id()).withConfig(configured.config())));
            case MetadataRecord.QuotasSet set ->
                    new ClusterImage(starts, topics, quotas.with(new ClientQuotaEntity(set.entity()), set.values()), resources, nodes, partitions, values);
            case MetadataRecord.ResourceConfigured configured ->
                    new ClusterImage(starts, topics, quotas, resources.with(configured.resource(), configured.config()), nodes, partitions, values);
            case MetadataRecord.NodeRegistered registered -> with(nodes.with(registered));
            case MetadataRecord.NodeFenced fenced -> with(nodes.with(fenced));
            case MetadataRecord.NodeRemoved removed -> with(nodes.without(removed.id()));
            case MetadataRecord.NodeEpochsCounted counted -> with(nodes.withLastEpoch(counted.last()));
            case MetadataRecord.ProducerIdsTaken taken -> with(nodes.withNextProducerId(taken.next()));
            case MetadataRecord.MetadataVersionSet set -> with(nodes.withMetadataVersion(set.version()));
            case MetadataRecord.PartitionSet set -> withPartitions(List.of(set));
            case MetadataRecord.ValueSet set -> withValues(List.of(set));
            case MetadataRecord.ReplicationFixed fixed ->
                    new ClusterImage(starts, topics, quotas, resources, nodes, partitions.withFixed(topics.existing(fixed.topic()).id()), values);
        };
    }

    /** As {@link #with(MetadataRecord)} one after the other, in less time. */
    public ClusterImage with(List<MetadataRecord> records) {
        ClusterImage image = this;
        List<MetadataRecord.PartitionSet> sets = new ArrayList<>();
        List<MetadataRecord.ValueSet> valueSets = new ArrayList<>();
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.PartitionSet set) {
                sets.add(set);
            } else if (record instanceof MetadataRecord.ValueSet set) {
                // No other record depends on a value.
                valueSets.add(set);
            } else {
                image = image.withPartitions(sets).with(record);
                sets.clear();
            }
        }
        return image.withPartitions(sets).withValues(valueSets);
    }

    private ClusterImage withValues(List<MetadataRecord.ValueSet> sets) {
        return sets.isEmpty() ? this : new ClusterImage(starts, topics, quotas, resources, nodes, partitions, values.with(sets));
    }

    private ClusterImage withPartitions(List<MetadataRecord.PartitionSet> sets) {
        for (MetadataRecord.PartitionSet set : sets) {
            int count = topics.existing(set.topic()).partitions();
            if (set.index() < 0 || set.index() >= count) {
                throw new IllegalStateException("metadata journal: topic " + set.topic() + " has " + count + " partitions, so partition " + set.index() + " does not exist");
            }
        }
        return sets.isEmpty() ? this : new ClusterImage(starts, topics, quotas, resources, nodes, partitions.with(sets), values);
    }

    private ClusterImage with(Starts changed) {
        return new ClusterImage(changed, topics, quotas, resources, nodes, partitions, values);
    }

    private ClusterImage with(TopicImages changed) {
        return new ClusterImage(starts, changed, quotas, resources, nodes, partitions, values);
    }

    private ClusterImage with(ClusterNodes changed) {
        return new ClusterImage(starts, topics, quotas, resources, changed, partitions, values);
    }

    /** The shortest list of records that makes this image. Of a node that is alone it has no record that older releases do not know. */
    List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>(1 + topics.all().size());
        records.add(new MetadataRecord.StartsCounted(starts.count));
        for (TopicImage topic : topics.all()) {
            records.add(new MetadataRecord.TopicCreated(topic.id(), topic.name(), topic.partitions(), topic.bornAt(), topic.config()));
            records.addAll(partitions.toRecords(topic.id()));
        }
        quotas.byEntity().forEach((entity, values) -> records.add(new MetadataRecord.QuotasSet(entity.entries(), values)));
        records.addAll(resources.toRecords());
        records.addAll(nodes.toRecords());
        records.addAll(values.toRecords());
        return records;
    }
}
