package io.millrace.streams.flow;

import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.common.header.Header;

/** Where a task's results, repartitioned records and state changes go: all of them into the task's current transaction. */
@FunctionalInterface
public interface Output {

    /** Stands for the partition that the key's bytes choose. */
    int BY_KEY = -1;

    void send(String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers);

    default void send(String topic, int partition, byte[] key, byte[] value, long timestamp) {
        send(topic, partition, key, value, timestamp, List.of());
    }

    /** Returns the partition count of an output topic, or 0 if it is unknown. May block while the topic is auto-created. */
    default int partitionCount(String topic) {
        return 0;
    }

    /** As {@link #send}. The result returns the record's offset, and must not be asked before the commit. */
    default LongSupplier sendForOffset(String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers) {
        throw new UnsupportedOperationException("this output does not report offsets");
    }
}
