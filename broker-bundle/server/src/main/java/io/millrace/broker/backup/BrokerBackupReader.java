package io.millrace.broker.backup;

import io.millrace.api.broker.BackupReader;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.PendingReplicationFactor;
import io.millrace.broker.metadata.TopicImport;
import io.millrace.broker.tier.RemoteIndex;
import io.millrace.broker.tier.RemoteSegment;
import io.millrace.broker.transaction.PreparedCommits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The command line loads this class by name. */
public final class BrokerBackupReader implements BackupReader {

    private final Set<String> verified = ConcurrentHashMap.newKeySet();

    @Override
    public Optional<Topic> topic(byte[] metadata, String name) {
        ClusterImage image = ClusterImage.EMPTY.with(MetadataCodec.records(metadata));
        return image.topic(name)
                .map(topic -> new Topic(
                        topic.partitions(),
                        image.followsNodes(topic)
                                ? OptionalInt.empty()
                                : OptionalInt.of(PendingReplicationFactor.of(image, topic.id())
                                        .orElse(1)),
                        topic.config(),
                        image.values().get(TopicImport.KIND, name) == null));
    }

    @Override
    public Map<Integer, Set<Long>> committingProducers(String topic, List<Batches> transactionLog) throws IOException {
        PreparedCommits commits = new PreparedCommits();
        for (Batches partition : transactionLog) {
            partition.read(0, batch -> commits.replay(CommittedBatches.parse(batch)));
        }
        return commits.producers(topic);
    }

    @Override
    public void readCommitted(
            RemoteLog remote, Batches copied, Set<Long> committing, long offset, long endOffset, Sink sink)
            throws IOException {
        CommittedBatches committed = new CommittedBatches(offset, sink);
        long tieredEnd = 0;
        if (remote != null) {
            ReferencedLog log = ReferencedLog.of(remote);
            for (RemoteSegment segment : log.manifest().from(offset)) {
                RemoteIndex index = log.index(segment);
                committed.read(log.batches(segment, index), index.aborted());
            }
            tieredEnd = log.manifest().endOffset();
        }
        committed.readTail(copied, tieredEnd, endOffset, committing);
    }

    @Override
    public void verify(RemoteLog remote) throws IOException {
        ReferencedLog log = ReferencedLog.of(remote);
        for (RemoteSegment segment : log.manifest().segments()) {
            if (!verified.contains(log.keys().log(segment))) {
                log.batches(segment, log.index(segment)).read(0, _ -> {});
                verified.add(log.keys().log(segment));
            }
        }
    }
}
