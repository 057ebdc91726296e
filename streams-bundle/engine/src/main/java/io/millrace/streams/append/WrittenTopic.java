package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Topic;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;

/** The cached metadata of a topic and the buffers of its partitions. Guarded by the {@link Outbox}. */
final class WrittenTopic {

    private final String name;
    private Topic described;
    private Lane[] lanes;
    /** The sticky partition, which receives the records without a key. */
    private int sticky;
    private int stickyBytes;

    WrittenTopic(String name, Topic described) {
        this.name = name;
        this.described = described;
        this.lanes = new Lane[described.partitions()];
        this.sticky = random();
    }

    String name() {
        return name;
    }

    Topic described() {
        return described;
    }

    /** Updates the metadata. The partition count may have grown. */
    void describe(Topic now) {
        described = now;
        lanes = Arrays.copyOf(lanes, Math.max(lanes.length, now.partitions()));
    }

    boolean has(Integer partition) {
        return partition == null ? lanes.length > 0 : partition < lanes.length;
    }

    Lane lane(int partition) {
        Lane lane = lanes[partition];
        if (lane == null) {
            lane = new Lane(new TopicPartition(name, partition));
            lanes[partition] = lane;
        }
        return lane;
    }

    /**
     * Chooses a partition like Kafka's default partitioner. A key is hashed. Records without a key stick to one
     * partition until it has received a full batch.
     *
     * @param bytes the size of the record
     */
    int partition(byte[] key, int bytes, int batchBytes) {
        if (key != null) {
            return BuiltInPartitioner.partitionForKey(key, lanes.length);
        }
        if (stickyBytes >= batchBytes) {
            sticky = random();
            stickyBytes = 0;
        }
        stickyBytes += bytes;
        return sticky;
    }

    private int random() {
        return lanes.length == 0 ? 0 : ThreadLocalRandom.current().nextInt(lanes.length);
    }
}
