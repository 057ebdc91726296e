package io.millrace.broker.metadata;

import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.errors.NotControllerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts this node's changes of the metadata in force: one at a time, each decided on by the newest image. Thread-safe; reads take no lock. */
final class MetadataWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataWriter.class);

    private final int node;
    private final BooleanSupplier mayDecide;
    private final ReentrantLock changing = new ReentrantLock();
    /** Replaced when the node is not alone any more. Null until the node is in its cluster. */
    private volatile Images images;

    /** @param mayDecide whether the node agrees with the others at the moment */
    MetadataWriter(int node, BooleanSupplier mayDecide) {
        this.node = node;
        this.mayDecide = mayDecide;
    }

    ClusterImage image() {
        return images.image();
    }

    /** Changes go there from now on. @return where they went before, or null */
    Images moveTo(Images next) {
        Images before = images;
        images = next;
        return before;
    }

    /** Keeps changes out meanwhile. */
    void exclusively(Runnable step) {
        changing.lock();
        try {
            step.run();
        } finally {
            changing.unlock();
        }
    }

    /**
     * Decides on records by the newest image, again if it changes meanwhile, until they are in force.
     *
     * @param change is to {@link #commit} what it decides on
     * @throws NotControllerException if another node has to be asked
     */
    <R> R change(Function<ClusterImage, R> change) {
        requireQuorum();
        changing.lock();
        try {
            while (true) {
                try {
                    return change.apply(images.image());
                } catch (ImageChangedException again) {
                    LOG.debug("{}", again.getMessage());
                }
            }
        } finally {
            changing.unlock();
        }
    }

    /** @throws NotControllerException if another node has to be asked */
    void requireQuorum() {
        if (!mayDecide.getAsBoolean()) {
            throw new NotControllerException("node " + node + " cannot change the metadata now: it does not reach a majority of the voters, or its disk is full."
                    + " Ask another node, or start the stopped ones; if a majority is lost for good, see 'millrace cluster recover'");
        }
    }

    /** @see Images#commit */
    void commit(ClusterImage decidedBy, List<MetadataRecord> records) {
        images.commit(decidedBy, records);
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
