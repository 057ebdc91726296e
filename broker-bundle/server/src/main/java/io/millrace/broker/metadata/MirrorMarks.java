package io.millrace.broker.metadata;

import io.millrace.broker.log.LogConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;

/** What the rest of the broker has to know of mirrors, without decoding their records. Pure. */
public final class MirrorMarks {

    /** The kind of the values that are named after a mirror. */
    public static final String MIRROR = "mirror";

    /** The kind of the values that are named after a mirror topic. */
    public static final String READ_ONLY = "mirror-topic";

    /** The kind of the values that are named after a former mirror topic. */
    public static final String PROMOTED = "mirror-promoted";

    /** The kind of the values that have a partition's {@link #name}. */
    public static final String PARTITION = "mirror-partition";

    /** The kind of the values with which a backup names its mirror topics. */
    public static final String RESTORED = "mirror-restored";

    private MirrorMarks() {}

    public static String name(TopicPartition partition) {
        return partition.topic() + "/" + partition.partition();
    }

    public static boolean isReadOnly(ClusterImage image, String topic) {
        return image.values().get(READ_ONLY, topic) != null;
    }

    /** @throws PolicyViolationException for a mirror topic; clients do not retry that error */
    public static void checkWritable(ClusterImage image, String topic) {
        if (isReadOnly(image, topic)) {
            throw new PolicyViolationException("topic " + topic
                    + " is a read-only mirror; use its source, or promote it with a cutover or a failover");
        }
    }

    /** Whether each cluster decides a topic setting for its own nodes and storage, so that it is not mirrored. */
    public static boolean isLocalSetting(String name) {
        return name.startsWith("remote.")
                || name.startsWith("local.retention.")
                || name.endsWith(".throttled.replicas")
                || name.equals("preallocate");
    }

    /** A mirror topic follows its source's start offset. Its own retention would delete other records, or all in an outage. */
    static LogConfig logConfig(ClusterImage image, TopicImage topic, LogConfig config) {
        if (!isReadOnly(image, topic.name())) {
            return config;
        }
        Map<String, String> values = new HashMap<>(config.values());
        for (String retention : List.of("retention.ms", "retention.bytes")) {
            values.replace("local." + retention, "-2", values.put(retention, "-1"));
        }
        return new LogConfig(config.overrides(), Map.copyOf(values));
    }

    /** Returns the topic whose logs have to follow the value. */
    static Optional<TopicImage> affectedTopic(ClusterImage image, MetadataRecord.ValueSet value) {
        return value.kind().equals(READ_ONLY) || value.kind().equals(LogTruncation.KIND)
                ? image.topic(value.name().split("/", -1)[0])
                : Optional.empty();
    }

    /** Returns the records that remove the values of a topic and its partitions. */
    public static List<MetadataRecord> unmark(ClusterImage image, String topic) {
        return remove(image, topic, READ_ONLY, PROMOTED, PARTITION);
    }

    static List<MetadataRecord> onDeletion(ClusterImage image, String topic) {
        return remove(image, topic, READ_ONLY, PROMOTED, PARTITION, LogTruncation.KIND);
    }

    private static List<MetadataRecord> remove(ClusterImage image, String topic, String... kinds) {
        List<MetadataRecord> records = new ArrayList<>();
        for (String kind : kinds) {
            image.values().of(kind).keySet().stream()
                    .filter(name -> name.equals(topic) || name.startsWith(topic + "/"))
                    .forEach(name -> records.add(new MetadataRecord.ValueSet(kind, name, null)));
        }
        return records;
    }
}
