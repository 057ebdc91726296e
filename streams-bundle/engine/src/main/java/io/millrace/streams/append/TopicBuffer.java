package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Topic;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;

/** The cached metadata of a topic and the buffers of its partitions. Guarded by the {@link RecordAccumulator}. */
final class TopicBuffer {

    private final String name;
    private Topic metadata;
    private PartitionBuffer[] buffers;
    /** The sticky partition, which receives the records without a key. */
    private int stickyPartition;

    private int stickyBytes;

    TopicBuffer(String name, Topic metadata) {
        this.name = name;
        this.metadata = metadata;
        this.buffers = new PartitionBuffer[metadata.partitions()];
        this.stickyPartition = randomPartition();
    }

    String name() {
        return name;
    }

    Topic metadata() {
        return metadata;
    }

    /** Updates the metadata. The partition count may have grown. */
    void updateMetadata(Topic updated) {
        metadata = updated;
        buffers = Arrays.copyOf(buffers, Math.max(buffers.length, updated.partitions()));
    }

    boolean hasPartition(Integer partition) {
        return partition == null ? buffers.length > 0 : partition < buffers.length;
    }

    PartitionBuffer buffer(int partition) {
        PartitionBuffer buffer = buffers[partition];
        if (buffer == null) {
            buffer = new PartitionBuffer(new TopicPartition(name, partition));
            buffers[partition] = buffer;
        }
        return buffer;
    }

    /**
     * Chooses a partition like Kafka's default partitioner. A key is hashed. Records without a key stick to one
     * partition until it has received a full batch.
     *
     * @param bytes the size of the record
     */
    int choosePartition(byte[] key, int bytes, int batchBytes) {
        if (key != null) {
            return BuiltInPartitioner.partitionForKey(key, buffers.length);
        }
        if (stickyBytes >= batchBytes) {
            stickyPartition = randomPartition();
            stickyBytes = 0;
        }
        stickyBytes += bytes;
        return stickyPartition;
    }

    private int randomPartition() {
        return buffers.length == 0 ? 0 : ThreadLocalRandom.current().nextInt(buffers.length);
    }
}
