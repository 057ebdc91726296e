package io.millrace.broker.group.modern;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;

/**
 * The topics of a metadata image, as Kafka's coordinator reads them.
 *
 * @param version rises with every image that a shard sees
 */
record TopicsView(ClusterImage cluster, long version) implements CoordinatorMetadataImage {

    /** @param image the image before the change */
    record Delta(TopicsView image, Set<Uuid> createdTopicIds, Set<Uuid> changedTopicIds, Set<Uuid> deletedTopicIds)
            implements CoordinatorMetadataDelta {}

    private record TopicView(String name, Uuid id, int partitionCount) implements TopicMetadata {

        TopicView(TopicImage topic) {
            this(topic.name(), topic.id(), topic.partitions());
        }

        /** No built-in assignor uses racks, and reporting them would rebalance groups whenever a replica moves. */
        @Override
        public List<String> partitionRacks(int partition) {
            // Kafka sorts the list in place.
            return new ArrayList<>();
        }
    }

    /** Returns the changes from this image to the next. Created topics also count as changed, as in Kafka. */
    Delta deltaTo(ClusterImage next) {
        Set<Uuid> created = new HashSet<>();
        Set<Uuid> changed = new HashSet<>();
        for (TopicImage topic : next.topics()) {
            Optional<TopicImage> before = cluster.topic(topic.id());
            if (before.isEmpty()) {
                created.add(topic.id());
            }
            if (before.isEmpty() || before.get().partitions() != topic.partitions()) {
                changed.add(topic.id());
            }
        }
        Set<Uuid> deleted = cluster.topics().stream()
                .map(TopicImage::id)
                .filter(id -> next.topic(id).isEmpty())
                .collect(Collectors.toSet());
        return new Delta(this, created, changed, deleted);
    }

    @Override
    public Set<Uuid> topicIds() {
        return cluster.topics().stream().map(TopicImage::id).collect(Collectors.toSet());
    }

    @Override
    public Set<String> topicNames() {
        return cluster.topics().stream().map(TopicImage::name).collect(Collectors.toSet());
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(String name) {
        return cluster.topic(name).map(TopicView::new);
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(Uuid id) {
        return cluster.topic(id).map(TopicView::new);
    }

    @Override
    public CoordinatorMetadataDelta emptyDelta() {
        return new Delta(this, Set.of(), Set.of(), Set.of());
    }

    @Override
    public boolean isEmpty() {
        return cluster.topics().isEmpty();
    }
}
