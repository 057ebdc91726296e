package io.millrace.broker.metadata;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** The partitions whose replicas an operator has assigned explicitly. Automatic balancing does not move them. */
public final class PinnedPartitions {

    /** The values are bit sets of partition indexes, by topic id. */
    private static final String KIND = "pinned-partitions";

    private PinnedPartitions() {}

    public static BitSet of(ClusterImage image, Uuid topic) {
        byte[] bits = image.values().get(KIND, topic.toString());
        return bits == null ? new BitSet() : BitSet.valueOf(bits);
    }

    /**
     * Returns the records that pin the partitions from {@code from} to before {@code to}. There are none before the
     * cluster has a balancer; {@link #beforeUpgrade} covers that time.
     */
    public static List<MetadataRecord> pin(ClusterImage image, Uuid topic, int from, int to) {
        BitSet pinned = of(image, topic);
        if (!MetadataVersion.isBalancing(image) || pinned.nextClearBit(from) >= to) {
            return List.of();
        }
        pinned.set(from, to);
        return List.of(record(topic, pinned));
    }

    /** Returns the records that release all partitions of the topic. */
    public static List<MetadataRecord> unpin(ClusterImage image, Uuid topic) {
        return of(image, topic).isEmpty()
                ? List.of()
                : List.of(new MetadataRecord.ValueSet(KIND, topic.toString(), null));
    }

    /**
     * Returns the records to commit together with the metadata version that enables balancing. Earlier releases did not
     * record which assignments were explicit, so all partitions of user topics count as such.
     */
    static List<MetadataRecord> beforeUpgrade(ClusterImage image) {

        List<MetadataRecord> records = new ArrayList<>();
        if (image.nodes().all().size() > 1) {
            for (TopicImage topic : image.topics()) {
                if (!topic.isInternal()) {
                    BitSet all = new BitSet();
                    all.set(0, topic.partitions());
                    records.add(record(topic.id(), all));
                }
            }
        }
        return records;
    }

    private static MetadataRecord record(Uuid topic, BitSet pinned) {
        return new MetadataRecord.ValueSet(KIND, topic.toString(), pinned.toByteArray());
    }
}
