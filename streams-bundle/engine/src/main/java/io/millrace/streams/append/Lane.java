package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Producer;
import org.apache.kafka.common.TopicPartition;

/** The open batch and the sequence number of one partition. Guarded by the {@link Outbox}. */
final class Lane {

    private final TopicPartition partition;
    /** Null if no record is buffered. */
    private Batch filling;
    private Producer writes;
    private int sequence;

    Lane(TopicPartition partition) {
        this.partition = partition;
    }

    TopicPartition partition() {
        return partition;
    }

    Batch filling() {
        return filling;
    }

    Batch begin(byte[] bytes) {
        filling = new Batch(partition, bytes);
        return filling;
    }

    /** Removes and returns the open batch. The next record starts a new one. */
    Batch end() {
        Batch full = filling;
        filling = null;
        return full;
    }

    /** Reserves sequence numbers for a batch and returns its base sequence. A new producer id or epoch starts at 0. */
    int sequence(Producer producer, int records) {
        if (!producer.equals(writes)) {
            writes = producer;
            sequence = 0;
        }
        int first = sequence;
        // The sequence wraps around from Integer.MAX_VALUE to 0.
        sequence = first > Integer.MAX_VALUE - records ? records - (Integer.MAX_VALUE - first) - 1 : first + records;
        return first;
    }
}
