package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/** Identifies a partition between nodes. It uses the topic ID, so a deleted and recreated topic is a different one. */
public record PartitionId(Uuid topic, int index) {

    public static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    public void write(ByteBuffer bytes) {
        bytes.putLong(topic.getMostSignificantBits())
                .putLong(topic.getLeastSignificantBits())
                .putInt(index);
    }

    public static PartitionId read(ByteBuffer bytes) {
        return new PartitionId(new Uuid(bytes.getLong(), bytes.getLong()), bytes.getInt());
    }
}
