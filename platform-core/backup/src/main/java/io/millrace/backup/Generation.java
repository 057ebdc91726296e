package io.millrace.backup;

import java.time.Instant;

/**
 * One restorable state of a cluster.
 *
 * @param time the generation has nothing that was written later
 * @param confirmed the last time at which a scheduled run found the cluster unchanged; else {@code time}
 */
public record Generation(String clusterId, Instant time, Instant confirmed, int partitions, long bytes, Blob manifest) {

    static Generation of(Line line) {
        return new Generation(
                line.text("cluster"),
                line.time("time"),
                line.time("confirmed"),
                line.integer("partitions"),
                line.number("total_bytes"),
                Blob.of(line));
    }

    Line line() {
        return manifest.addTo(new Line("generation")
                .with("cluster", clusterId)
                .with("time", time.toEpochMilli())
                .with("confirmed", confirmed.toEpochMilli())
                .with("partitions", partitions)
                .with("total_bytes", bytes));
    }

    Generation with(Instant newConfirmed, Blob newManifest) {
        return new Generation(clusterId, time, newConfirmed, partitions, bytes, newManifest);
    }
}
