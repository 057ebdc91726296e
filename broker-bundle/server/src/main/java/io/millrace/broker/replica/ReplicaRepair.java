package io.millrace.broker.replica;

import io.millrace.broker.control.DiskFailure;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ImageChangedException;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.MetadataRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node's damaged replicas out of the ISR. That starts a new leader epoch, in which {@link HostedReplicas}
 * truncates
 * the log to before the damage and follows the leader from there.
 */
final class ReplicaRepair implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final long RETRY_MILLIS = 200;
    /** A log that cannot be truncated, as on a full disk, must not keep interrupting its leader. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int self;
    private final Images images;
    private final Collection<PartitionLog> logs;
    private final Semaphore signal = new Semaphore(0);
    /** When each damaged log last left the ISR. Confined to the repair thread. */
    private final Map<PartitionLog, Long> leftIsrAt = new HashMap<>();

    private volatile boolean closed;

    /** @param logs a live view of this node's logs */
    ReplicaRepair(int self, Images images, Collection<PartitionLog> logs) {
        this.self = self;
        this.images = images;
        this.logs = logs;
        Thread.ofVirtual().name("replica repair").start(this::run);
    }

    /** Signals that a log is damaged. Does not block. */
    void wake() {
        signal.release();
    }

    private void run() {
        try {
            while (!closed) {
                List<PartitionLog> damaged =
                        logs.stream().filter(ReplicaRepair::isDamaged).toList();
                leftIsrAt.keySet().retainAll(damaged);
                damaged.forEach(this::leaveIsr);
                if (damaged.isEmpty()) {
                    signal.acquire();
                } else {
                    signal.tryAcquire(RETRY_MILLIS, TimeUnit.MILLISECONDS);
                }
                signal.drainPermits();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    static boolean isDamaged(PartitionLog log) {
        return log.isOnline() && log.replica().damagedFrom().isPresent();
    }

    private void leaveIsr(PartitionLog log) {
        Long last = leftIsrAt.get(log);
        if (last != null && System.nanoTime() - last < REPEAT_NANOS) {
            return;
        }
        ClusterImage image = images.image();
        List<MetadataRecord> records = image.topic(log.topicId())
                .map(topic -> DiskFailure.onLogDamage(
                        image, topic, log.topicPartition().partition(), self))
                .orElse(List.of());
        try {
            if (!records.isEmpty()) {
                images.commit(image, records);
                leftIsrAt.put(log, System.nanoTime());
            }
        } catch (ImageChangedException | KafkaException e) {
            LOG.debug("{}: cannot leave the ISR now, will retry: {}", log.topicPartition(), e.toString());
        }
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }
}
