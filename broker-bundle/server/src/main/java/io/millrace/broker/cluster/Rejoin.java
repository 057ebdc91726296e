package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * Lets a member discard its copy of the cluster's metadata, keep its partitions, and join again under the same node id.
 * Needed after a recovery on another node, or if that copy is damaged or missing.
 */
public final class Rejoin {

    private Rejoin() {}

    /** Returns whether the node has been a cluster member. */
    public static boolean isPossible(Path quorum) {
        return Files.exists(quorum) || MembershipMarker.isRecorded(quorum) || isPending(quorum);
    }

    /**
     * Prepares the rejoin of a stopped node.
     *
     * @return where its copy of the metadata was moved; empty if it had none
     */
    public static Optional<Path> prepare(Path quorum, long wallMillis) throws IOException {
        DurableFile.replace(marker(quorum), "");
        Optional<Path> backup = Optional.empty();
        if (Files.exists(quorum)) {
            backup = Optional.of(
                    Files.move(quorum, Recovery.backupOf(quorum, wallMillis), StandardCopyOption.ATOMIC_MOVE));
        }
        DurableFile.syncFolder(quorum.getParent());
        Exclusion.clear(quorum.getParent());
        return backup;
    }

    /** Returns whether a rejoin was prepared and the node has not registered since. */
    public static boolean isPending(Path quorum) {
        return Files.exists(marker(quorum));
    }

    /** @throws IllegalStateException if no address is given, or the node's data does not belong to that cluster */
    public static ClusterJoin request(Path quorum, String clusterId, List<String> join, Formation formation) {
        if (join.isEmpty()) {
            throw new IllegalStateException("this node must rejoin cluster " + clusterId
                    + "; start it with --join and the address of a running node");
        }
        String address = String.join(",", join);
        ClusterJoin result = formation.join();
        Lineage own = Lineage.read(quorum.getParent(), clusterId);
        if (!own.isAncestorOf(result.lineage())) {
            throw new IllegalStateException("cannot rejoin " + address + ": it belongs to cluster "
                    + result.lineage().name()
                    + ", but this node's data belongs to " + own.name() + "; join another node, or start this one with"
                    + " an empty data directory");
        }
        return result;
    }

    static void complete(Path quorum) {
        try {
            if (Files.deleteIfExists(marker(quorum))) {
                DurableFile.syncFolder(quorum.getParent());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + marker(quorum) + ": " + e, e);
        }
    }

    private static Path marker(Path quorum) {
        return quorum.resolveSibling("rejoining");
    }
}
