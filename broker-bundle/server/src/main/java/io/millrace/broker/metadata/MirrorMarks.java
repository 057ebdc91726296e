package io.millrace.broker.metadata;

import java.util.ArrayList;
import java.util.List;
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

    /** Returns the records that remove the values of a topic and its partitions. */
    public static List<MetadataRecord> unmark(ClusterImage image, String topic) {
        List<MetadataRecord> records = new ArrayList<>();
        for (String kind : List.of(READ_ONLY, PROMOTED, PARTITION)) {
            image.values().of(kind).keySet().stream()
                    .filter(name -> name.equals(topic) || name.startsWith(topic + "/"))
                    .forEach(name -> records.add(new MetadataRecord.ValueSet(kind, name, null)));
        }
        return records;
    }
}
