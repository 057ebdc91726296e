package io.millrace.broker.backup;

import io.millrace.api.broker.Snapshots;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.tier.Manifest;
import io.millrace.broker.tier.PartitionKeys;
import io.millrace.broker.tier.RemoteSegment;
import io.millrace.broker.tier.TieredPartition;
import io.millrace.broker.tier.TieredStorage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The remote tier of a partition at the time of a snapshot. The backup copies only the records that follow it. */
public record RemoteSnapshot(TieredStorage storage, TopicPartition partition, PartitionKeys keys, Manifest manifest) {

    /**
     * Does not block.
     *
     * @param localStart the start offset of the local log's snapshot, which must have been prepared before
     * @throws IOException unless the two tiers together are known to be the whole log
     */
    public static RemoteSnapshot take(
            Optional<? extends TieredStorage> storage, TopicPartition partition, long localStart) throws IOException {
        Optional<TieredPartition> tier = storage.flatMap(tiers -> tiers.partition(partition));
        Manifest manifest = tier.flatMap(TieredPartition::manifest)
                .orElseThrow(() -> new IOException("the remote segments of " + partition + " are not known: "
                        + tier.flatMap(TieredPartition::problem).orElse("its leader is loading them")));
        long end = manifest.startOffset();
        for (RemoteSegment segment : manifest.segments()) {
            end = segment.baseOffset() <= end ? segment.endOffset() : end;
        }
        if (end < Math.max(localStart, manifest.endOffset())) {
            throw new IOException("neither tier of " + partition + " has offset " + end + "; see 'millrace status'");
        }
        return new RemoteSnapshot(
                storage.orElseThrow(), partition, tier.orElseThrow().keys(), manifest);
    }

    /** Returns the offset from which the backup copies records. */
    public long tieredEnd(long endOffset) throws IOException {
        if (manifest.endOffset() > endOffset) {
            throw new IOException("the remote segments of " + partition + " reach beyond the end of its log");
        }
        return manifest.endOffset();
    }

    /** Returns null if there are no remote segments. */
    public Snapshots.Remote describe() throws IOException {
        if (manifest.segments().isEmpty()) {
            return null;
        }
        // As a restored cluster's first manifest. It also stays the same while the segments do.
        Manifest portable =
                new Manifest(0, -1, 0, manifest.startOffset(), manifest.segments(), manifest.epochs(), List.of());
        return new Snapshots.Remote(
                storage.store().url(), manifest.startOffset(), manifest.endOffset(), portable.encode());
    }

    /**
     * Checks that the store's manifest still has all segments. Under one leader, segments are only dropped from its
     * start. Blocks.
     */
    public void confirm() throws IOException {
        if (manifest.segments().isEmpty()) {
            return;
        }
        ObjectStore.Versioned object = storage.store().get(keys.manifest()).orElse(null);
        if (object == null) {
            throw new IOException("the manifest " + keys.manifest() + " of " + partition + " is missing in "
                    + storage.store().url() + "; correct remote.storage.url, or restore the objects");
        }
        Manifest now = Manifest.decode(keys.manifest(), object.bytes());
        if (now.leaderEpoch() != manifest.leaderEpoch()
                || now.generation() != manifest.generation()
                || now.sequence() < manifest.sequence()
                || now.startOffset() >= manifest.segments().getFirst().endOffset()) {
            throw new IOException("remote segments of " + partition + " were deleted, or its leader changed,"
                    + " before the backup could pin them");
        }
    }
}
