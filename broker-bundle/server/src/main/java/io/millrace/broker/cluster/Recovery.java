package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.OfflineCopy;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Forced recovery: makes a stopped node the only voter of its cluster, with the metadata that it has. */
public final class Recovery {

    private static final int CONNECT_MILLIS = 2_000;

    private final Path quorum;
    private final Lineage lineage;
    private final OfflineCopy copy;
    private final RecoveryPlan plan;

    private Recovery(Path quorum, Lineage lineage, OfflineCopy copy, RecoveryPlan plan) {
        this.quorum = quorum;
        this.lineage = lineage;
        this.copy = copy;
        this.plan = plan;
    }

    /**
     * Plans a recovery without changing anything.
     *
     * @throws IOException if the node has no usable copy of the metadata
     */
    public static Recovery of(Path quorum, String clusterId) throws IOException {
        if (Files.notExists(quorum)) {
            throw new IOException(
                    Rejoin.isPossible(quorum)
                            ? "this node has no copy of the cluster's metadata (" + quorum
                                    + "); recover another node, then run 'millrace cluster recover --rejoin' on this"
                                    + " one"
                            : "this node has never been part of a cluster, so there is nothing to recover");
        }
        OfflineCopy copy = OfflineCopy.read(quorum);
        if (copy.members().stream()
                .noneMatch(member -> member.id().equals(copy.self().id()))) {
            throw new IOException(
                    "this node was never added to its cluster's metadata quorum, or was removed from it; recover"
                            + " another node");
        }
        ReplicatedMetadata images = new ReplicatedMetadata((_, _, _) -> {}, (_, _, _) -> {});
        copy.replay(images);
        return new Recovery(
                quorum,
                Lineage.read(quorum.getParent(), clusterId),
                copy,
                RecoveryPlan.of(images.image(), copy.self().node()));
    }

    public OfflineCopy copy() {
        return copy;
    }

    public RecoveryPlan plan() {
        return plan;
    }

    /** Returns why the node stopped serving, if it was excluded. */
    public Optional<String> exclusion() {
        return Exclusion.recorded(quorum.getParent());
    }

    public List<Member> others() {
        return copy.members().stream()
                .filter(member -> !member.id().equals(copy.self().id()))
                .toList();
    }

    /** Returns the other members whose addresses accept connections. Blocks. */
    public List<Member> running() {
        return others().stream().filter(Recovery::acceptsConnections).toList();
    }

    private static boolean acceptsConnections(Member member) {
        try (Socket socket = new Socket()) {
            socket.connect(PeerLinks.parse(member.address()), CONNECT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Performs the recovery. Safe to repeat after an interruption.
     *
     * @return the backup of the previous metadata
     */
    public Path force(long wallMillis) throws IOException {
        Path backup = Files.createDirectory(backupOf(quorum, wallMillis));
        try (Stream<Path> files = Files.list(quorum)) {
            for (Path file : files.toList()) {
                DurableFile.sync(Files.copy(file, backup.resolve(file.getFileName())));
            }
        }
        DurableFile.syncFolder(backup);
        // Change the lineage first, so that the new quorum never talks to a member of the old one.
        lineage.recovered(copy.self().node(), wallMillis).write(quorum.getParent());
        copy.resetToSingleVoter(MetadataCodec.encode(copy.lastIndex() + 1, plan.image()));
        Exclusion.clear(quorum.getParent());
        return backup;
    }

    static Path backupOf(Path quorum, long wallMillis) {
        return quorum.resolveSibling(quorum.getFileName() + ".before-" + wallMillis);
    }
}
