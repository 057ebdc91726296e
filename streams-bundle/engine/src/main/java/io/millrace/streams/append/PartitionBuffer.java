package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Producer;
import org.apache.kafka.common.TopicPartition;

/** The open batch and the sequence number of one partition. Guarded by the {@link RecordAccumulator}. */
final class PartitionBuffer {

    private final TopicPartition partition;
    /** Null if no record is buffered. */
    private ProducerBatch openBatch;

    private Producer sequenceOwner;
    private int nextSequence;

    PartitionBuffer(TopicPartition partition) {
        this.partition = partition;
    }

    TopicPartition partition() {
        return partition;
    }

    ProducerBatch openBatch() {
        return openBatch;
    }

    ProducerBatch startBatch(byte[] bytes) {
        openBatch = new ProducerBatch(partition, bytes);
        return openBatch;
    }

    /** Removes and returns the open batch. The next record starts a new one. */
    ProducerBatch takeBatch() {
        ProducerBatch batch = openBatch;
        openBatch = null;
        return batch;
    }

    /** Reserves sequence numbers for a batch and returns its base sequence. A new producer id or epoch starts at 0. */
    int reserveSequence(Producer producer, int recordCount) {
        if (!producer.equals(sequenceOwner)) {
            sequenceOwner = producer;
            nextSequence = 0;
        }
        int baseSequence = nextSequence;
        // The sequence wraps around from Integer.MAX_VALUE to 0.
        nextSequence = baseSequence > Integer.MAX_VALUE - recordCount
                ? recordCount - (Integer.MAX_VALUE - baseSequence) - 1
                : baseSequence + recordCount;
        return baseSequence;
    }
}
