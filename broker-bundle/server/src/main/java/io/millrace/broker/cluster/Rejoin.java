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
 * A member gives up its copy of the cluster's metadata, keeps its partitions, and joins again under its own id: after a
 * recovery on another node, or if that copy is damaged or missing.
 */
public final class Rejoin {

    private Rejoin() {}

    /** Whether there is anything to rejoin. */
    public static boolean isPossible(Path quorum) {
        return Files.exists(quorum) || Membership.isRecorded(quorum) || isPending(quorum);
    }

    /** For a node that is not running. @return where its copy of the metadata is now; empty if it had none */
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

    /** Whether it was prepared, and the node has not registered since. */
    public static boolean isPending(Path quorum) {
        return Files.exists(marker(quorum));
    }

    /** @throws IllegalStateException if no address is given, or that of a cluster which the node's records do not fit */
    public static Joining ask(Path quorum, String clusterId, Optional<String> join, Recognition recognition) {
        String address = join.orElseThrow(() -> new IllegalStateException("this node is to rejoin cluster " + clusterId
                + "; start it with --join and the address of a running node"));
        Joining joining = Joining.ask(address, recognition);
        Lineage own = Lineage.read(quorum.getParent(), clusterId);
        if (!own.leadsTo(joining.lineage())) {
            throw new IllegalStateException("cannot rejoin " + address + ": it is of cluster " + joining.lineage().name()
                    + ", and this node's records are of " + own.name() + "; name another node, or start this one with"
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
