package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.peer.Recognition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * Lets a member discard its copy of the cluster's metadata, keep its partitions, and join again under the same node id.
 * Needed after a recovery on another node, or if that copy is damaged or missing.
 */
public final class Rejoin {

    private Rejoin() {}

    /** Returns whether the node has been a cluster member. */
    public static boolean isPossible(Path quorum) {
        return Files.exists(quorum) || Membership.isRecorded(quorum) || isPending(quorum);
    }

    /**
     * Prepares the rejoin of a stopped node.
     *
     * @return where its copy of the metadata was moved; empty if it had none
     */
    public static Optional<Path> prepare(Path quorum, long wallMillis) throws IOException {
        DurableFile.replace(marker(quorum), "");
        Optional<Path> kept = Optional.empty();
        if (Files.exists(quorum)) {
            kept = Optional.of(Files.move(quorum, Recovery.backupOf(quorum, wallMillis), StandardCopyOption.ATOMIC_MOVE));
        }
        DurableFile.syncFolder(quorum.getParent());
        Exclusion.lift(quorum.getParent());
        return kept;
    }

    /** Returns whether a rejoin was prepared and the node has not registered since. */
    public static boolean isPending(Path quorum) {
        return Files.exists(marker(quorum));
    }

    /** @throws IllegalStateException if no address is given, or the node's data does not belong to that cluster */
    public static Joining ask(Path quorum, String clusterId, Optional<String> join, Recognition recognition) {
        String address = join.orElseThrow(() -> new IllegalStateException("this node must rejoin cluster " + clusterId
                + "; start it with --join and the address of a running node"));
        Joining joining = Joining.ask(address, recognition);
        Lineage own = Lineage.read(quorum.getParent(), clusterId);
        if (!own.leadsTo(joining.lineage())) {
            throw new IllegalStateException("cannot rejoin " + address + ": it belongs to cluster " + joining.lineage().name()
                    + ", but this node's data belongs to " + own.name() + "; join another node, or start this one with"
                    + " an empty data directory");
        }
        return joining;
    }

    static void done(Path quorum) {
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
