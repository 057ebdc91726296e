package io.millrace.broker.monitor;

import io.millrace.api.log.TieredPartitions;
import io.millrace.broker.config.TierKeys;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.tier.NodeTiers;
import io.millrace.broker.tier.TieredPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Lists the cluster's tiered partitions, with the sizes of those that this node leads. */
public record TierUsage(ClusterMetadata metadata, Supplier<Optional<NodeTiers>> tiers) implements TieredPartitions {

    @Override
    public List<Partition> list() {
        return metadata.image().topics().stream()
                .filter(topic -> TierKeys.isEnabled(topic.config()))
                .sorted(Comparator.comparing(TopicImage::name))
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(index ->
                                new Partition(topic.name(), topic.id().toString(), index, usage(topic, index))))
                .toList();
    }

    private Optional<Usage> usage(TopicImage topic, int index) {
        return tiers.get()
                .flatMap(storage -> storage.partition(new TopicPartition(topic.name(), index)))
                .filter(partition -> partition.keys().topicId().equals(topic.id())
                        && partition.manifest().isPresent())
                .map(TieredPartition::usage)
                .map(usage -> new Usage(usage.localBytes(), usage.remoteBytes(), usage.pendingBytes()));
    }
}
