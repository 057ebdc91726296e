package io.millrace.broker.control;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.Collections;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides how far the controller trusts each log of a node that registers.
 *
 * <ul>
 *   <li>A log that the node's last process closed cleanly, and that is unchanged since, stays eligible to lead.
 *   <li>A log that is known to lack records is no longer eligible.
 *   <li>Any other log looks intact but cannot prove it: after a crash, a node cannot distinguish its own files from a
 *       snapshot of them. It moves to the last known ELR, and can lead only through {@link UncleanRecovery}.
 * </ul>
 */
final class RestartedNode {

    private final Registration registration;
    private final boolean hasLastKnownElr;
    private final boolean lostDirectory;
    private final boolean lostAllDirectories;
    private final boolean restored;

    RestartedNode(ClusterImage image, Registration registration) {
        this.registration = registration;
        this.hasLastKnownElr = image.nodes().metadataVersion() >= MetadataVersion.UNCLEAN_RECOVERY;
        NodeImage before = image.nodes().node(registration.node()).orElse(null);
        this.lostDirectory = before != null && !registration.logDirs().containsAll(before.logDirs());
        this.lostAllDirectories = lostDirectory && Collections.disjoint(registration.logDirs(), before.logDirs());
        // A release without a metadata version keeps no start history, so a rollback leaves a gap in it.
        this.restored = before != null
                && MetadataVersion.supportedBy(before.features()) >= MetadataVersion.UNCLEAN_RECOVERY
                && !registration.storage().incarnations().isEmpty()
                && !registration.storage().incarnations().contains(before.incarnation());
    }

    /** Returns whether the node's data directory predates its last registration. */
    boolean isRestored() {
        return restored && !lostAllDirectories;
    }

    /** Returns the partition's state after the registration. */
    PartitionState apply(LeaderElection election, TopicImage topic, int index, PartitionState state) {
        int node = registration.node();
        if (!state.replicas().contains(node)) {
            return election.elect(state);
        }
        if (state.replicas().size() == 1) {
            // No other replica can have more, but the node's former disk may still exist.
            return lostAllDirectories && hasLastKnownElr
                    ? election.electAfterDataLoss(state, node)
                    : election.elect(state);
        }
        return switch (logCondition(new TopicPartition(topic.name(), index))) {
            case CLEAN -> election.elect(state);
            case DAMAGED -> election.electAfterDataLoss(state, node);
            case UNCLEAN -> {
                if (hasLastKnownElr) {
                    yield election.electAfterUncleanShutdown(state, node);
                }
                boolean writeCaching = Boolean.parseBoolean(topic.config().get("write.caching"));
                yield writeCaching && registration.logCondition() == LogCondition.UNCLEAN
                        ? election.electAfterDataLoss(state, node)
                        : election.elect(state);
            }
        };
    }

    private LogCondition logCondition(TopicPartition partition) {
        StorageReport storage = registration.storage();
        boolean present = storage.present().contains(partition);
        if (restored
                || lostAllDirectories
                || lostDirectory && !present
                || storage.lost().contains(partition)) {
            return LogCondition.DAMAGED;
        }
        // A node may stop before it has created the log of a new partition, so a missing log proves no loss.
        boolean verified = present && !storage.incarnations().isEmpty();
        return registration.logCondition() == LogCondition.CLEAN && !verified
                ? LogCondition.UNCLEAN
                : registration.logCondition();
    }
}
