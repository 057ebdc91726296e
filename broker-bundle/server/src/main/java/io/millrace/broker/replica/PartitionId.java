package io.millrace.broker.replica;

import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/** A partition as nodes name it to each other: a topic that was deleted and made anew is another one. */
public record PartitionId(Uuid topic, int index) {

    public static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    public void write(ByteBuffer bytes) {
        bytes.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits()).putInt(index);
    }

    public static PartitionId read(ByteBuffer bytes) {
        return new PartitionId(new Uuid(bytes.getLong(), bytes.getLong()), bytes.getInt());
    }
}
