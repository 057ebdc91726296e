package io.millrace.broker.local;

import io.millrace.api.broker.Snapshots;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.metadata.PendingReplicationFactor;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.metadata.TopicImport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;

/** Selects the metadata that a new cluster takes over from a backup: nothing that refers to a node. Pure. */
final class PortableMetadata {

    /** Plugins and jobs are restored from their files, from which a node publishes them again. */
    private static final Set<String> VALUE_KINDS =
            Set.of("user-credential", "access-rule", "delegation-token", TopicImport.KIND);

    private static final Set<String> NODE_LISTS =
            Set.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    private PortableMetadata() {}

    static Snapshots.Metadata of(ClusterImage image, int leaderEpoch) {
        // A single node's leader epoch is the number of its starts since the topic was created.
        List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.StartsCounted(leaderEpoch + 1)));
        Map<String, Snapshots.Topic> topics = new TreeMap<>();
        for (TopicImage topic : image.topics()) {
            Map<String, String> config = new HashMap<>(topic.config());
            config.keySet().removeAll(NODE_LISTS);
            records.add(new MetadataRecord.TopicCreated(topic.id(), topic.name(), topic.partitions(), 0, config));
            if (!image.followsNodes(topic)) {
                int factor = PendingReplicationFactor.of(image, topic.id())
                        .orElse(image.partition(topic, 0).establishedReplicaCount());
                records.add(new MetadataRecord.ReplicationFixed(topic.id()));
                if (factor > 1) {
                    records.add(PendingReplicationFactor.set(topic.id(), factor));
                }
            }
            if (MirrorMarks.isReadOnly(image, topic.name())) {
                records.add(new MetadataRecord.ValueSet(MirrorMarks.RESTORED, topic.name(), new byte[0]));
            }
            topics.put(topic.name(), new Snapshots.Topic(topic.id().toString(), topic.partitions()));
        }
        MetadataCodec.records(MetadataCodec.encode(0, image)).stream()
                .filter(PortableMetadata::isPortable)
                .forEach(records::add);
        return new Snapshots.Metadata(MetadataCodec.encode(0, records), topics);
    }

    private static boolean isPortable(MetadataRecord record) {
        return switch (record) {
            case MetadataRecord.QuotasSet _, MetadataRecord.ProducerIdsTaken _ -> true;
            case MetadataRecord.ValueSet value -> VALUE_KINDS.contains(value.kind());
            case MetadataRecord.ResourceConfigured configured ->
                configured.resource().type() != ConfigResource.Type.BROKER
                        || configured.resource().isDefault();
            default -> false;
        };
    }
}
