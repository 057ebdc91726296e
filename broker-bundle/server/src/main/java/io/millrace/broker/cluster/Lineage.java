package io.millrace.broker.cluster;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A cluster id and the forced recoveries that the cluster has been through. Nodes talk to each other only if their
 * lineages are equal, so a node that returns after a recovery cannot vote, replicate or lead in the recovered cluster.
 * Clients see only the cluster id.
 *
 * @param recoveries the recovery ids, oldest first
 */
public record Lineage(String clusterId, List<String> recoveries) {

    private static final String FILE = "recoveries";

    public Lineage {
        recoveries = List.copyOf(recoveries);
    }

    static Lineage parse(String name) {
        List<String> parts = List.of(name.split("/", -1));
        return new Lineage(parts.getFirst(), parts.subList(1, parts.size()));
    }

    /** @param data the broker's data directory */
    static Lineage read(Path data, String clusterId) {
        Path file = data.resolve(FILE);
        try {
            return new Lineage(clusterId, Files.notExists(file) ? List.of() : Files.readAllLines(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e, e);
        }
    }

    /** @param data the broker's data directory */
    public void write(Path data) {
        Path file = data.resolve(FILE);
        try {
            if (!recoveries.isEmpty()) {
                DurableFile.replace(file, String.join("\n", recoveries) + "\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e, e);
        }
    }

    /** Returns the name that peers compare instead of the cluster id. They are equal until the first recovery. */
    String name() {
        return recoveries.isEmpty() ? clusterId : clusterId + "/" + String.join("/", recoveries);
    }

    Lineage recovered(int node, long wallMillis) {
        String id = String.format(Locale.ROOT, "%015d-node-%d", wallMillis, node);
        return new Lineage(
                clusterId, Stream.concat(recoveries.stream(), Stream.of(id)).toList());
    }

    /** Returns whether the other lineage equals this one, or descends from it through recoveries. */
    boolean isAncestorOf(Lineage other) {
        return clusterId.equals(other.clusterId)
                && recoveries.size() <= other.recoveries.size()
                && recoveries.equals(other.recoveries.subList(0, recoveries.size()));
    }

    /**
     * Returns whether the nodes of this lineage must stop in favour of the other. Of two different lineages of a
     * cluster exactly one yields: to its own recovery, or to the earlier of two independent recoveries.
     */
    boolean yieldsTo(Lineage other) {
        return clusterId.equals(other.clusterId)
                && !other.isAncestorOf(this)
                && (isAncestorOf(other) || other.name().compareTo(name()) < 0);
    }
}
