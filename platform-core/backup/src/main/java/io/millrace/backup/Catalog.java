package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The only object of a repository that changes. Pure.
 *
 * @param id identifies the repository
 * @param sequence grows with every change; 0 in format 1
 * @param keep zero to keep only the newest generation
 * @param swept when a run last looked for orphaned and missing objects
 * @param clusters the time of each cluster's first generation. A repository has several once a restored cluster
 *     continues it. They share no objects.
 * @param generations in the order of their commits
 */
public record Catalog(
        String id,
        long sequence,
        Duration keep,
        Instant swept,
        Map<String, Instant> clusters,
        List<Generation> generations) {

    /** Returns the generations of one cluster. */
    public List<Generation> of(String clusterId) {
        return generations.stream()
                .filter(generation -> generation.clusterId().equals(clusterId))
                .toList();
    }

    /**
     * Chooses the last generation that is not later than a time, or the last of all.
     *
     * @throws IOException if there is none, or if two clusters wrote side by side and none is named
     */
    public Generation select(Optional<Instant> at, Optional<String> clusterId) throws IOException {
        List<Generation> all = clusterId.map(this::of).orElse(generations);
        if (all.isEmpty()) {
            throw new IOException("the backup has no generation of cluster " + clusterId.orElse("")
                    + "; 'millrace backup --list' shows its generations");
        }
        List<Generation> earlier = all.stream()
                .filter(generation -> !generation.time().isAfter(at.orElse(Instant.MAX)))
                .toList();
        if (earlier.isEmpty()) {
            throw new IOException("the backup has no generation at or before " + at.orElseThrow() + "; its first is of "
                    + all.getFirst().time());
        }
        Generation last = earlier.getLast();
        for (Generation other : earlier.reversed()) {
            if (!other.clusterId().equals(last.clusterId()) && overlap(other.clusterId(), last.clusterId())) {
                throw new IOException("the clusters " + other.clusterId() + " and " + last.clusterId()
                        + " wrote to this backup side by side; choose one with --cluster");
            }
        }
        return last;
    }

    private boolean overlap(String one, String other) {
        return of(one).getLast().confirmed().isAfter(clusters.get(other))
                && of(other).getLast().confirmed().isAfter(clusters.get(one));
    }

    Catalog next(Duration newKeep) {
        return new Catalog(id, sequence + 1, newKeep, swept, clusters, generations);
    }

    Catalog with(List<Generation> others) {
        return new Catalog(id, sequence, keep, swept, clusters, others);
    }

    List<FieldLine> lines() {
        List<FieldLine> lines = new ArrayList<>();
        lines.add(new FieldLine("repository")
                .with("id", id)
                .with("sequence", sequence)
                .with("keep_ms", keep.toMillis())
                .with("swept", swept.toEpochMilli()));
        clusters.forEach((cluster, since) ->
                lines.add(new FieldLine("cluster").with("id", cluster).with("since", since.toEpochMilli())));
        generations.forEach(generation -> lines.add(generation.line()));
        return lines;
    }

    static Catalog of(List<FieldLine> lines) {
        Map<String, Instant> clusters = new TreeMap<>();
        List<Generation> generations = new ArrayList<>();
        for (FieldLine line : lines.subList(1, lines.size())) {
            switch (line.kind()) {
                case "cluster" -> clusters.put(line.text("id"), Instant.ofEpochMilli(line.getLong("since")));
                case "generation" -> generations.add(Generation.of(line));
                default -> throw Lines.unknown(line.kind());
            }
        }
        FieldLine first = lines.getFirst();
        return new Catalog(
                first.text("id"),
                first.getLong("sequence"),
                Duration.ofMillis(first.getLong("keep_ms")),
                Instant.ofEpochMilli(first.getLong("swept")),
                clusters,
                generations);
    }
}
