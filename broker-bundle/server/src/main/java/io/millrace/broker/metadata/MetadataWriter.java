package io.millrace.broker.metadata;

import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.errors.NotControllerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits this node's metadata changes one at a time, each based on the latest image. Thread-safe; reads take no lock.
 */
final class MetadataWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataWriter.class);

    private final int node;
    private final BooleanSupplier mayWrite;
    private final ReentrantLock lock = new ReentrantLock();
    /** Replaced when a standalone node bootstraps a cluster. On a cluster member, null until it has registered. */
    private volatile Images images;

    /** @param mayWrite whether the node is currently in contact with the quorum */
    MetadataWriter(int node, BooleanSupplier mayWrite) {
        this.node = node;
        this.mayWrite = mayWrite;
    }

    ClusterImage image() {
        return images.image();
    }

    /** Sends future changes to {@code next}, and returns the previous target or null. */
    Images switchTo(Images next) {
        Images before = images;
        images = next;
        return before;
    }

    /** Runs the step while no change can be made. */
    void exclusively(Runnable step) {
        lock.lock();
        try {
            step.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs a change against the latest image, and retries it if the image changes concurrently.
     *
     * @param change computes the records and must {@link #commit} them
     * @throws NotControllerException if the client must use another node
     */
    <R> R change(Function<ClusterImage, R> change) {
        requireQuorum();
        lock.lock();
        try {
            while (true) {
                try {
                    return change.apply(images.image());
                } catch (ImageChangedException e) {
                    LOG.debug("{}", e.getMessage());
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** @throws NotControllerException if the client must use another node */
    void requireQuorum() {
        if (!mayWrite.getAsBoolean()) {
            throw new NotControllerException("node " + node
                    + " cannot change the metadata now: it cannot reach a majority of the voters, or its disk"
                    + " is full. Use another node, or start the stopped ones; if a majority is permanently"
                    + " lost, see 'millrace cluster recover'");
        }
    }

    /** @see Images#commit */
    void commit(ClusterImage base, List<MetadataRecord> records) {
        images.commit(base, records);
    }

    @Override
    public void close() {
        exclusively(() -> {
            if (images != null) {
                images.close();
            }
        });
    }
}
