package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.time.Instant;

/**
 * One restorable state of a cluster.
 *
 * @param time the generation has nothing that was written later
 * @param confirmed the last time at which a scheduled run found the cluster unchanged; else {@code time}
 */
public record Generation(String clusterId, Instant time, Instant confirmed, int partitions, long bytes, Blob manifest) {

    static Generation of(FieldLine line) {
        return new Generation(
                line.text("cluster"),
                Instant.ofEpochMilli(line.getLong("time")),
                Instant.ofEpochMilli(line.getLong("confirmed")),
                line.getInt("partitions"),
                line.getLong("total_bytes"),
                Blob.of(line));
    }

    FieldLine line() {
        return manifest.addTo(new FieldLine("generation")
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
