package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A marker file next to the quorum directory, which records that this node is a cluster member. Without it, a member
 * that lost its quorum directory would start as a standalone node and lead its partitions alongside their real leaders.
 */
public final class MembershipMarker {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipMarker.class);

    private MembershipMarker() {}

    /** @throws IllegalStateException if the node was a member; to be called when its quorum directory is missing */
    public static void requireNone(Path quorum, String clusterId) {
        if (isRecorded(quorum)) {
            throw new IllegalStateException("this node is a member of cluster " + clusterId + ", but its copy of the "
                    + "cluster's metadata, " + quorum.toAbsolutePath() + ", is missing; run 'millrace cluster"
                    + " recover --rejoin' and start it with"
                    + " --join, or start it with an empty"
                    + " data directory and --join");
        }
    }

    static boolean isRecorded(Path quorum) {
        return Files.exists(marker(quorum));
    }

    /** A failure does not stop the node, which has to start on a full disk; the next start tries again. */
    static void record(Path quorum) {
        try {
            if (Files.notExists(marker(quorum))) {
                DurableFile.replace(marker(quorum), "");
            }
        } catch (IOException e) {
            LOG.warn("cannot create {}, will retry at the next start: {}", marker(quorum), e.toString());
        }
    }

    private static Path marker(Path quorum) {
        return quorum.resolveSibling("cluster-member");
    }
}
