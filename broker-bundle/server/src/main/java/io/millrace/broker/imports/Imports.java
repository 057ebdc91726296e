package io.millrace.broker.imports;

import io.millrace.api.broker.PlatformTopics;
import io.millrace.api.health.HealthCheck;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.PendingReplicationFactor;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.metadata.TopicImport;
import io.millrace.broker.metadata.TopicRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The steps of an {@linkplain TopicImport import}. Each one can be repeated, so a lost response does no harm. They
 * block, and fail with Kafka's exceptions. Thread-safe.
 */
public record Imports(ClusterMetadata metadata) implements HealthCheck {

    /**
     * Creates the topic, or finds it if the same import has begun before.
     *
     * @param factor {@link Replication#BY_CLUSTER_SIZE}, or one that the topic reaches when there are enough nodes
     */
    TopicImage begin(TopicImport wanted, int partitions, int factor, Map<String, String> config) {
        String name = wanted.topic();
        if (Topic.isInternal(name)
                || PlatformTopics.BUILT_IN.contains(name)
                || name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            throw new InvalidTopicException("topic " + name + " is internal; choose another name");
        }
        ClusterImage image = metadata.image();
        if (MetadataVersion.usable(image) < MetadataVersion.TIERED_STORAGE) {
            throw new UnsupportedVersionException(
                    "nodes of an earlier release would let producers write into the topic; upgrade all nodes first");
        }
        Optional<TopicImport> begun = TopicImport.of(image, name);
        if (begun.isPresent() && !begun.get().equals(wanted)) {
            throw new TopicExistsException("topic " + name + " is an incomplete copy of "
                    + begun.get().source() + "; continue with that source, or delete the topic to start over");
        }
        if (begun.isPresent()) {
            return image.topic(name).orElseThrow();
        }
        TopicRules.checkNew(image, name, partitions);
        int initialFactor = Math.min(factor, Math.max(1, Placement.capacity(image)));
        return metadata.topicChanges()
                .create(
                        name,
                        partitions,
                        metadata.topicChanges().place(partitions, initialFactor),
                        factor != Replication.BY_CLUSTER_SIZE,
                        config,
                        (_, id) -> {
                            List<MetadataRecord> records = new ArrayList<>(List.of(wanted.begin()));
                            if (initialFactor < factor) {
                                records.add(new MetadataRecord.ReplicationFixed(id));
                                records.add(PendingReplicationFactor.set(id, factor));
                            }
                            return records;
                        });
    }

    /**
     * Appends the batches if the log ends at the expected offset, and otherwise appends nothing. This node must lead the
     * partition, and the thread must never be interrupted.
     *
     * @param startOffset the log start offset, which takes effect once the log has reached it
     * @return the end offset; everything before it is committed
     */
    long append(TopicImage topic, int index, long expectedEnd, MemoryRecords batches, long startOffset)
            throws InterruptedException {
        TopicPartition partition = new TopicPartition(topic.name(), index);
        LedPartition led = metadata.led(partition);
        PartitionLog log = led.log();
        if (!log.topicId().equals(topic.id()) || !TopicImport.isOpen(metadata.image(), topic.name())) {
            throw new TopicExistsException("topic " + topic.name() + " is not being imported");
        }
        if (batches.sizeInBytes() > 0 && log.endOffset() == expectedEnd) {
            try {
                log.append(batches, PartitionLog.Origin.IMPORT, led.leaderEpoch(), true);
            } catch (OffsetOutOfRangeException e) {
                // A request and its retry may race.
                if (log.endOffset() == expectedEnd) {
                    throw e;
                }
            }
        }
        long end = log.endOffset();
        log.requestDurable();
        led.awaitDurable(end);
        if (!metadata.led(partition).equals(led)) {
            throw new NotLeaderOrFollowerException("the leader of " + partition + " has changed");
        }
        if (startOffset > 0 && startOffset <= end) {
            deleteBefore(log, startOffset);
        }
        return end;
    }

    private void deleteBefore(PartitionLog log, long offset) {
        if (log.startOffset() < offset) {
            if (log.highWatermark() < offset) {
                throw Errors.OFFSET_NOT_AVAILABLE.exception();
            }
            log.deleteBefore(offset);
        }
        metadata.deleted(log, offset).join().maybeThrow();
    }

    /** Opens the topic to producers. */
    void complete(TopicImage topic) {
        metadata.decide(
                image -> image.topic(topic.id()).isPresent() ? TopicImport.end(image, topic.name()) : List.of());
    }

    @Override
    public List<Finding> findings() {
        return TopicImport.all(metadata.image()).stream()
                .map(open -> new Finding(
                        "topic",
                        open.topic(),
                        State.DEGRADED,
                        "is an incomplete copy of " + open.source() + ", and closed to producers; if its restore was"
                                + " interrupted, repeat the command to continue, or delete the topic"))
                .toList();
    }
}
