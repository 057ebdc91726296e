package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why this node must not serve, once another node has shown that clients would see two clusters. The reason is kept in
 * a file, so that a supervisor's restart does not undo it. Thread-safe.
 */
public final class Exclusion {

    private static final Logger LOG = LoggerFactory.getLogger(Exclusion.class);
    private static final String FILE = "excluded";

    private final Path file;
    private final CompletableFuture<String> reason = new CompletableFuture<>();

    /** @param data the broker's data directory */
    Exclusion(Path data) {
        this.file = data.resolve(FILE).toAbsolutePath();
    }

    /** @throws IllegalStateException with the reason, if the node was excluded when it last ran */
    public static void requireNone(Path data) {
        recorded(data).ifPresent(why -> {
            throw new IllegalStateException(why);
        });
    }

    static Optional<String> recorded(Path data) {
        Path file = data.resolve(FILE);
        try {
            return Files.notExists(file) ? Optional.empty() : Optional.of(Files.readString(file).strip());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e, e);
        }
    }

    static void lift(Path data) throws IOException {
        Files.deleteIfExists(data.resolve(FILE));
        DurableFile.syncFolder(data);
    }

    /** This node is alone, at the address to which another cluster sends the clients of one of its nodes. */
    void displaces(Greeting member) {
        exclude("this node runs alone at " + member.expected() + ", where cluster " + member.lineage().clusterId()
                + " has one of its nodes, so clients would write to two clusters. If its disk was replaced, start it with"
                + " an empty data directory and --join " + member.clients() + ". If it is meant to be a separate"
                + " cluster, give it another address or unregister that node, and delete " + file);
    }

    /** @param mayRejoin false if this node was recovered too, independently */
    void supersededBy(Greeting recovered, boolean mayRejoin) {
        String where = "node " + recovered.sender().node() + " at " + recovered.clients();
        exclude(mayRejoin
                ? "the cluster was recovered without this node, and goes on with " + where + ". To bring this node back"
                        + " with its records, run 'millrace cluster recover --rejoin' on its data directory and start it"
                        + " with --join " + recovered.clients()
                : "the cluster was recovered twice, and goes on with the earlier recovery, on " + where + ". Start this"
                        + " node with an empty data directory and --join " + recovered.clients() + "; keep this directory"
                        + " if clients have written to it since its recovery");
    }

    private synchronized void exclude(String why) {
        if (reason.isDone()) {
            return;
        }
        LOG.error("this node stops serving: {}", why);
        try {
            DurableFile.replace(file, why + "\n");
        } catch (IOException e) {
            LOG.warn("cannot write {}, so the next start serves until it is told again: {}", file, e.toString());
        }
        reason.complete(why);
    }

    /** Empty as long as the node may serve. */
    Optional<String> reason() {
        return Optional.ofNullable(reason.getNow(null));
    }

    /** Has it run on a thread of its own when the node is excluded, or now if it is. */
    void then(Runnable action) {
        reason.thenRunAsync(action, Thread::startVirtualThread);
    }
}
