package io.millrace.broker.control;

import io.millrace.broker.metadata.NodeImage.Address;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A node has started and says who it is. The components that {@link io.millrace.broker.metadata.NodeImage} has, too, are as there.
 *
 * @param previousEpoch of the last registration that its data folder knows of; -1 if of none
 * @param kept          what it still has of the records that it had when a registration of it was last answered: the worst of all its starts since then.
 *                      It holds for all partitions beside those that {@code storage} names as lost
 */
public record Registration(int node, Uuid incarnation, List<Address> addresses, String rack, List<Uuid> logDirs, Map<String, Short> features,
        long previousEpoch, Kept kept, StorageReport storage) {

    /** Of a release that does not report on its storage. */
    public Registration(int node, Uuid incarnation, List<Address> addresses, String rack, List<Uuid> logDirs, Map<String, Short> features,
            long previousEpoch, Kept kept) {
        this(node, incarnation, addresses, rack, logDirs, features, previousEpoch, kept, StorageReport.NONE);
    }

    /** What a node still has after it stopped. */
    public enum Kept {
        /** Everything: it was stopped in order. */
        ALL,
        /** What was on stable storage: it was killed, or power failed. What topics with {@code write.caching} acknowledged may be gone. */
        DURABLE,
        /** Less than that: a log was damaged. */
        LESS
    }
}
