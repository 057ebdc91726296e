package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.mirror.MirrorPartition.State;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The legal changes of mirror topics, as records for {@code ClusterMetadata.decide}. The leaders do the rest. Pure.
 * Each method throws {@link InvalidRequestException} if the change is not legal now.
 */
public final class MirrorChanges {

    private static final String SET_ASIDE = ".set-aside";
    private static final int MAX_TOPIC_NAME = 249;

    private MirrorChanges() {}

    /** Returns the mark to commit together with a new topic. */
    public static List<MetadataRecord> mark(Mirror mirror, String clusterId, String topic, Uuid sourceTopicId) {
        long mask = SourceBatches.producerIdMask(mirror.sourceClusterId(), clusterId);
        return new MirrorTopic(topic, mirror.name(), sourceTopicId, mask, Phase.MIRRORING).records();
    }

    /** Failback: makes an existing, writable topic a mirror topic, and realigns all its partitions. */
    public static List<MetadataRecord> adopt(
            ClusterImage image, Mirror mirror, String clusterId, String topic, Uuid sourceTopicId) {
        if (MirrorMarks.isReadOnly(image, topic)) {
            throw new InvalidRequestException("topic " + topic + " already belongs to mirror "
                    + topic(image, topic).mirror());
        }
        List<MetadataRecord> records = new ArrayList<>(mark(mirror, clusterId, topic, sourceTopicId));
        partitions(image, topic)
                .forEach(partition ->
                        records.add(MirrorPartition.NEW.in(State.ALIGNING).record(partition)));
        return records;
    }

    /** Follows a topic that was recreated, or that is in another cluster, and realigns all its partitions. */
    public static List<MetadataRecord> rebind(ClusterImage image, String topic, Uuid sourceTopicId) {
        MirrorTopic before = mirroring(image, topic);
        List<MetadataRecord> records = new ArrayList<>(
                new MirrorTopic(topic, before.mirror(), sourceTopicId, before.producerIdMask(), before.phase())
                        .records());
        partitions(image, topic).forEach(partition -> records.addAll(realign(image, partition)));
        return records;
    }

    /** Keeps the common prefix, sets aside the records that the source lacks, and continues. */
    public static List<MetadataRecord> realign(ClusterImage image, TopicPartition partition) {
        return resolve(image, partition, State.ALIGNING);
    }

    /** Discards the log and copies it from the source's start offset. This is also how a gap is accepted. */
    public static List<MetadataRecord> recopy(ClusterImage image, TopicPartition partition) {
        return resolve(image, partition, State.DISCARDING);
    }

    /** Lets a stopped partition check again, after the source or its address was repaired. */
    public static List<MetadataRecord> retry(ClusterImage image, TopicPartition partition) {
        return MirrorPartition.of(image, partition).state() == State.STOPPED
                ? resolve(image, partition, State.COPYING)
                : List.of();
    }

    private static List<MetadataRecord> resolve(ClusterImage image, TopicPartition partition, State next) {
        mirroring(image, partition.topic());
        if (!partitions(image, partition.topic()).contains(partition)) {
            throw new InvalidRequestException("partition " + partition + " does not exist");
        }
        return List.of(MirrorPartition.of(image, partition).in(next).record(partition));
    }

    /** Changes a topic's phase; returns no record if it is in that phase. Promotion requires {@link #isSealed}. */
    public static List<MetadataRecord> enter(ClusterImage image, String topic, Phase next) {
        MirrorTopic before = topic(image, topic);
        if (before.phase() == next) {
            return List.of();
        }
        if (!before.phase().mayBecome(next) || (next == Phase.PROMOTED && !isSealed(image, topic))) {
            throw new InvalidRequestException(
                    "topic " + topic + " is in phase " + before.phase() + ", and cannot enter " + next + " now");
        }
        List<MetadataRecord> records = new ArrayList<>(before.withPhase(next).records());
        if (next == Phase.MIRRORING) {
            for (TopicPartition partition : partitions(image, topic)) {
                MirrorPartition stored = MirrorPartition.of(image, partition);
                if (stored.state() == State.SEALED) {
                    records.add(stored.in(State.COPYING).record(partition));
                }
            }
        }
        return records;
    }

    /** Whether every partition of the topic has its point. */
    public static boolean isSealed(ClusterImage image, String topic) {
        return partitions(image, topic).stream()
                .allMatch(partition -> MirrorPartition.of(image, partition).state() == State.SEALED);
    }

    /** Removes a mirror that has only promoted topics. */
    public static List<MetadataRecord> delete(ClusterImage image, String mirror) {
        List<MetadataRecord> records = new ArrayList<>();
        for (MirrorTopic topic : MirrorTopic.all(image, mirror)) {
            if (topic.phase() != Phase.PROMOTED) {
                throw new InvalidRequestException("topic " + topic.name() + " still belongs to mirror " + mirror
                        + "; promote or delete the topic first");
            }
            records.addAll(MirrorMarks.unmark(image, topic.name()));
        }
        records.add(new MetadataRecord.ValueSet(MirrorMarks.MIRROR, mirror, null));
        return records;
    }

    /** Returns the name of the ordinary topic that keeps the records which a realignment gives up. */
    public static String setAsideTopic(String topic) {
        return topic.length() + SET_ASIDE.length() <= MAX_TOPIC_NAME
                ? topic + SET_ASIDE
                : "%.230s-%08x%s".formatted(topic, topic.hashCode(), SET_ASIDE);
    }

    static List<TopicPartition> partitions(ClusterImage image, String topic) {
        int count = image.topic(topic)
                .orElseThrow(() -> new InvalidRequestException("topic " + topic + " does not exist"))
                .partitions();
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    private static MirrorTopic topic(ClusterImage image, String topic) {
        return MirrorTopic.of(image, topic)
                .orElseThrow(() -> new InvalidRequestException("topic " + topic + " is not a mirror topic"));
    }

    private static MirrorTopic mirroring(ClusterImage image, String name) {
        MirrorTopic topic = topic(image, name);
        if (topic.phase() != Phase.MIRRORING && topic.phase() != Phase.CUTTING_OVER) {
            throw new InvalidRequestException("topic " + name + " is in phase " + topic.phase() + ", and not mirrored");
        }
        return topic;
    }
}
