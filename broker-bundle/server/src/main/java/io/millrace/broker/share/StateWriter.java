package io.millrace.broker.share;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareStateClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the changes of one group's partitions to the share coordinator, one request at a time. The thread that needs
 * a change to be durable sends the request itself, and takes along all that others have changed since the last one.
 * Thread-safe.
 */
final class StateWriter {

    private static final Logger LOG = LoggerFactory.getLogger(StateWriter.class);
    private static final long RETRY_MS = 50;

    private final String group;
    private final ShareStateClient states;
    private final Set<ActivePartition> changed = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition written = lock.newCondition();
    private boolean writing;

    StateWriter(String group, ShareStateClient states) {
        this.group = group;
        this.states = states;
    }

    void onChanged(ActivePartition partition) {
        changed.add(partition);
    }

    /** Makes one attempt to write what has changed, unless another thread is writing. */
    void flush() throws InterruptedException {
        lock.lock();
        try {
            if (!writing && !changed.isEmpty()) {
                writeUnlocked();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Blocks until the version is durable, the partition is closed, or the deadline has passed.
     *
     * @param deadline as {@link System#nanoTime} counts
     * @return whether it is durable
     */
    boolean await(ActivePartition partition, long version, long deadline) throws InterruptedException {
        lock.lock();
        try {
            while (!partition.isDurable(version) && !partition.isClosed() && deadline - System.nanoTime() > 0) {
                if (writing) {
                    written.awaitNanos(deadline - System.nanoTime());
                } else {
                    writeUnlocked();
                }
            }
            return partition.isDurable(version);
        } finally {
            lock.unlock();
        }
    }

    private void writeUnlocked() throws InterruptedException {
        writing = true;
        lock.unlock();
        try {
            if (!write()) {
                Thread.sleep(RETRY_MS);
            }
        } finally {
            lock.lock();
            writing = false;
            written.signalAll();
        }
    }

    /** Returns false if something has to be retried. */
    private boolean write() throws InterruptedException {
        Map<ActivePartition, ActivePartition.Pending> updates = new HashMap<>();
        for (ActivePartition partition : changed) {
            changed.remove(partition);
            if (!partition.isLed()) {
                partition.close();
            } else if (!partition.isClosed()) {
                updates.putIfAbsent(partition, null);
            }
        }
        updates.replaceAll((partition, _) -> partition.takeUpdate());
        Map<ActivePartition, Errors> errors = new HashMap<>();
        try {
            send(updates, errors);
        } catch (ApiException e) {
            LOG.debug("share group {}: cannot store its state, will retry: {}", group, e.toString());
        } finally {
            updates.forEach((partition, update) -> {
                switch (errors.getOrDefault(partition, Errors.COORDINATOR_NOT_AVAILABLE)) {
                    case NONE -> partition.onWritten(update);
                    case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, UNKNOWN_TOPIC_OR_PARTITION -> partition.close();
                    default -> partition.onNotWritten(update);
                }
            });
        }
        return updates.entrySet().stream()
                .allMatch(update -> update.getKey().isClosed()
                        || update.getKey().isDurable(update.getValue().version()));
    }

    private void send(Map<ActivePartition, ActivePartition.Pending> updates, Map<ActivePartition, Errors> errors)
            throws InterruptedException {
        Map<PartitionId, ShareStateClient.Write> writes = new HashMap<>();
        List<ActivePartition> sent = new ArrayList<>();
        for (var update : updates.entrySet()) {
            if (awaitRecords(update.getKey(), update.getValue().end())
                    && writes.putIfAbsent(update.getKey().id, update.getValue().write()) == null) {
                sent.add(update.getKey());
            }
        }
        if (!writes.isEmpty()) {
            Map<PartitionId, Errors> results = states.write(group, writes);
            sent.forEach(partition ->
                    errors.put(partition, results.getOrDefault(partition.id, Errors.COORDINATOR_NOT_AVAILABLE)));
        }
    }

    /**
     * Records produced with {@code acks=1} are readable before they are on disk. If a power loss took them but not the
     * state, new records would get their offsets and count as acknowledged.
     */
    private static boolean awaitRecords(ActivePartition partition, long end) throws InterruptedException {
        PartitionLog log = partition.led.log();
        try {
            if (log.storedOffset() < end) {
                log.requestDurable();
                log.awaitDurable(Math.min(end, log.highWatermark()));
            }
            return true;
        } catch (ApiException e) {
            LOG.debug("{}: its records are not durable: {}", partition, e.toString());
            return false;
        }
    }
}
