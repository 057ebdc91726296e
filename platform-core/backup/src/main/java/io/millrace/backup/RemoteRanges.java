package io.millrace.backup;

import io.millrace.api.broker.BackupPins.Holding;
import io.millrace.api.broker.BackupPins.Range;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the offsets in remote storage that a repository needs its cluster to keep. */
final class RemoteRanges {

    private RemoteRanges() {}

    /** @param catalog the one that the snapshot's generation is going to replace */
    static Holding of(Source.Snapshot snapshot, Repository repository, Catalog catalog) {
        List<Range> ranges = snapshot.partitions().stream()
                .flatMap(partition -> partition.remote().stream()
                        .map(remote -> new Range(
                                partition.topicId(), partition.index(), remote.startOffset(), remote.endOffset())))
                .toList();
        return new Holding(catalog.id(), repository.location(), catalog.sequence(), ranges);
    }

    /** Reads all of the cluster's generations. */
    static Holding of(String clusterId, Repository repository, Catalog catalog) throws IOException {
        Set<Range> ranges = new LinkedHashSet<>();
        for (Generation generation : catalog.of(clusterId)) {
            for (Manifest.Log log : repository.manifest(generation).logs()) {
                log.remote()
                        .ifPresent(remote -> ranges.add(
                                new Range(log.topicId(), log.partition(), remote.startOffset(), remote.endOffset())));
            }
        }
        return new Holding(catalog.id(), repository.location(), catalog.sequence(), Range.merge(ranges.stream()));
    }
}
