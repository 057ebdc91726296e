package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this node from serving once another node has revealed a split brain, in which clients would see two clusters,
 * or once it is decommissioned.
 * The reason is stored in a file, so that a restart by a supervisor does not undo it. Thread-safe.
 */
public final class Exclusion {

    private static final Logger LOG = LoggerFactory.getLogger(Exclusion.class);
    private static final String FILE = "excluded";

    static final String DECOMMISSIONED =
            "this node was decommissioned; to add it to the cluster again, start it with an empty data directory and"
                    + " --join";

    /** Leaves time for a client that follows the decommission on this node to see its end. */
    private static final long DECOMMISSION_DELAY_SECONDS = 3;

    private final Path file;
    private final CompletableFuture<String> reason = new CompletableFuture<>();
    private volatile boolean decommissioned;
    /** Guarded by the monitor. */
    private boolean closed;

    /** @param data the broker's data directory */
    Exclusion(Path data) {
        this.file = data.resolve(FILE).toAbsolutePath();
    }

    /** @throws IllegalStateException with the reason, if the node was excluded when it last ran */
    public static void requireNone(Path data) {
        recorded(data).ifPresent(cause -> {
            throw new IllegalStateException(cause);
        });
    }

    static Optional<String> recorded(Path data) {
        Path file = data.resolve(FILE);
        try {
            return Files.notExists(file)
                    ? Optional.empty()
                    : Optional.of(Files.readString(file).strip());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e, e);
        }
    }

    static void clear(Path data) throws IOException {
        Files.deleteIfExists(data.resolve(FILE));
        DurableFile.syncFolder(data);
    }

    /** Excludes this standalone node, because another cluster sends clients to its address. */
    void onAddressConflict(DiscoveryMessage member) {
        exclude("this node runs standalone at " + member.expectedAddress() + ", where cluster "
                + member.lineage().clusterId()
                + " has one of its nodes, so clients would write to two clusters. If its disk was replaced, start it"
                + " with an empty data directory and"
                + " --join"
                + " " + member.clientAddress() + ". If it is meant to be a separate"
                + " cluster, give it another address or unregister that node, and delete " + file);
    }

    /** @param mayRejoin false if this node was recovered too, independently */
    void supersededBy(DiscoveryMessage recovered, boolean mayRejoin) {
        String where = "node " + recovered.sender().node() + " at " + recovered.clientAddress();
        exclude(
                mayRejoin
                        ? "the cluster was recovered without this node and continues on " + where
                                + ". To bring this node back with its records, run 'millrace cluster recover --rejoin'"
                                + " on its data directory and start it with --join " + recovered.clientAddress()
                        : "the cluster was recovered twice, and the earlier recovery continues on " + where
                                + ". Start this"
                                + " node with an empty data directory and --join " + recovered.clientAddress()
                                + "; keep this directory"
                                + " if clients have written to it since its recovery");
    }

    /** Excludes this node after a moment, because its decommission has ended. */
    void onDecommissioned() {
        decommissioned = true;
        CompletableFuture.delayedExecutor(DECOMMISSION_DELAY_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread)
                .execute(() -> exclude(DECOMMISSIONED));
    }

    private synchronized void exclude(String cause) {
        if (closed || reason.isDone()) {
            return;
        }
        if (cause.equals(DECOMMISSIONED)) {
            LOG.info("this node is decommissioned and stops");
        } else {
            LOG.error("this node stops serving: {}", cause);
        }
        store(cause);
        reason.complete(cause);
    }

    /** Stores a decommission whose delay has not ended. Nothing is written or run afterwards. */
    synchronized void close() {
        if (decommissioned && !closed && !reason.isDone()) {
            store(DECOMMISSIONED);
        }
        closed = true;
    }

    private void store(String cause) {
        try {
            DurableFile.replace(file, cause + "\n");
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}, so after a restart this node will serve until it detects the conflict again: {}",
                    file,
                    e.toString());
        }
    }

    /** Returns the reason; empty while the node may serve. */
    Optional<String> reason() {
        return Optional.ofNullable(reason.getNow(null));
    }

    /** Runs the action on its own thread when the node is excluded, or at once if it already is. */
    void onExcluded(Runnable action) {
        reason.thenRunAsync(action, Thread::startVirtualThread);
    }
}
