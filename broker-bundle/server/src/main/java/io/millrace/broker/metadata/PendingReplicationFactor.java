package io.millrace.broker.metadata;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/**
 * The replication factor that was chosen for a restored topic and that it has not reached yet. A restore begins with
 * one node, so the controller adds the other replicas as nodes join.
 */
public final class PendingReplicationFactor {

    private static final String KIND = "pending-replication-factor";

    private PendingReplicationFactor() {}

    public static OptionalInt of(ClusterImage image, Uuid topic) {
        byte[] value = image.values().of(KIND).get(topic.toString());
        return value == null
                ? OptionalInt.empty()
                : OptionalInt.of(ByteBuffer.wrap(value).getInt());
    }

    public static MetadataRecord set(Uuid topic, int factor) {
        return new MetadataRecord.ValueSet(
                KIND,
                topic.toString(),
                ByteBuffer.allocate(Integer.BYTES).putInt(factor).array());
    }

    public static MetadataRecord reached(Uuid topic) {
        return new MetadataRecord.ValueSet(KIND, topic.toString(), null);
    }
}
