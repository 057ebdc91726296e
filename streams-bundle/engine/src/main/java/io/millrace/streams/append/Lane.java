package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Producer;
import org.apache.kafka.common.TopicPartition;

/** What is on its way to one partition. Guarded by the outbox. */
final class Lane {

    private final TopicPartition partition;
    /** Null if no record waits. */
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

    /** @return the batch that was there, without which others begin */
    Batch end() {
        Batch full = filling;
        filling = null;
        return full;
    }

    /** @return the number of a batch's first record, of those that the producer writes here in its epoch */
    int sequence(Producer producer, int records) {
        if (!producer.equals(writes)) {
            writes = producer;
            sequence = 0;
        }
        int first = sequence;
        // After the greatest number comes 0.
        sequence = first > Integer.MAX_VALUE - records ? records - (Integer.MAX_VALUE - first) - 1 : first + records;
        return first;
    }
}
