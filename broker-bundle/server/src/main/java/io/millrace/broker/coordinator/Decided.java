package io.millrace.broker.coordinator;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.LedPartition;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/**
 * What a coordinator decided up to some moment: records at the end of its log. Nobody is told before they are on stable storage. Immutable.
 *
 * @param until offset behind the last of the records
 * @param epoch of the leadership in which it decided
 */
public record Decided(PartitionLog log, long until, int epoch) {

    /** Has it brought to stable storage, and does not wait. */
    public void request() {
        log.requestDurable();
    }

    /** Requests it and blocks. @throws org.apache.kafka.common.errors.KafkaStorageException if the disk failed */
    public void awaitDurable() throws InterruptedException {
        try {
            new LedPartition(log, epoch).awaitDurable(until);
        } catch (NotLeaderOrFollowerException moved) {
            throw new NotCoordinatorException(log.topicPartition() + ": the coordinator has moved, and the new one may have decided differently", moved);
        }
    }

    /** Requests it; as {@link PartitionLog#whenDurable}. */
    public boolean whenDurable(Runnable then) {
        return log.whenDurable(until, then);
    }
}
