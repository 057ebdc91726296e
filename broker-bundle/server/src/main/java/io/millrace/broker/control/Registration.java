package io.millrace.broker.control;

import io.millrace.broker.metadata.NodeImage.Address;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A broker registration. Components shared with {@link io.millrace.broker.metadata.NodeImage} are described there.
 *
 * @param previousEpoch the broker epoch of the last registration known to its data directory; -1 if none
 * @param logCondition the worst condition of its logs over all starts since its last acknowledged registration. It
 *     applies to all partitions except those that {@code storage} lists as lost
 */
public record Registration(
        int node,
        Uuid incarnation,
        List<Address> addresses,
        String rack,
        List<Uuid> logDirs,
        Map<String, Short> features,
        long previousEpoch,
        LogCondition logCondition,
        StorageReport storage) {

    /** Creates the registration of a release that sends no storage report. */
    public Registration(
            int node,
            Uuid incarnation,
            List<Address> addresses,
            String rack,
            List<Uuid> logDirs,
            Map<String, Short> features,
            long previousEpoch,
            LogCondition logCondition) {
        this(node, incarnation, addresses, rack, logDirs, features, previousEpoch, logCondition, StorageReport.NONE);
    }

    /** The condition of a node's logs after it stopped. The ordinals are sent in messages; do not reorder. */
    public enum LogCondition {
        /** A clean shutdown: all records are present. */
        CLEAN,
        /**
         * An unclean shutdown (a kill or a power loss): the synced records are present. Records acknowledged with
         * {@code write.caching} may be lost.
         */
        UNCLEAN,
        /** A log was damaged, so even synced records are lost. */
        DAMAGED
    }
}
