package io.millrace.broker.metadata;

import io.millrace.broker.metadata.NodeImage.Address;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** One change of the cluster's metadata. Applied in the journal's order, on every node alike, they make the {@link ClusterImage}. */
public sealed interface MetadataRecord {

    /** A node took over its partitions, so all of them get a new leader epoch: what it had not made durable before may be gone (KIP-101). */
    record LeaderStarted(int nodeId) implements MetadataRecord {
    }

    /** @param bornAt {@link ClusterImage#starts()} at the time of creation */
    record TopicCreated(Uuid id, String name, int partitions, int bornAt, Map<String, String> config) implements MetadataRecord {
    }

    record TopicDeleted(Uuid id) implements MetadataRecord {
    }

    /** @param partitions the new number, more than before */
    record PartitionsAdded(Uuid id, int partitions) implements MetadataRecord {
    }

    /** @param config all properties that are set, not only the changed ones */
    record TopicConfigured(Uuid id, Map<String, String> config) implements MetadataRecord {
    }

    /**
     * @param resource a node (the empty name for all nodes), a group or a subscription to clients' metrics
     * @param config   all that is set, not only what changed
     */
    record ResourceConfigured(ConfigResource resource, Map<String, String> config) implements MetadataRecord {
    }

    /** First record of a compacted journal: how often the node had started. */
    record StartsCounted(int starts) implements MetadataRecord {
    }

    /**
     * @param entity name by entity type, null for the default one
     * @param values all quotas the entity has from now on, by key; empty if it has none
     */
    record QuotasSet(Map<String, String> entity, Map<String, Double> values) implements MetadataRecord {
    }

    /** A node came, with its first start or another one. It is fenced until it has a lease. The components are those of {@link NodeImage}. */
    record NodeRegistered(int id, long epoch, Uuid incarnation, List<Address> addresses, String rack, List<Uuid> logDirs, Map<String, Short> features)
            implements MetadataRecord {
    }

    /** A node lost its lease, or has one. */
    record NodeFenced(int id, boolean fenced) implements MetadataRecord {
    }

    /** A node is gone for good. */
    record NodeRemoved(int id) implements MetadataRecord {
    }

    /** In a compacted journal: {@link ClusterNodes#lastEpoch()}. */
    record NodeEpochsCounted(long last) implements MetadataRecord {
    }

    /** Producer ids below that one may be in use; of several nodes, which all take some. */
    record ProducerIdsTaken(long next) implements MetadataRecord {
    }

    /**
     * Something that all nodes have and others than the broker understand.
     *
     * @param value null if there is nothing of that name any more
     */
    record ValueSet(String kind, String name, byte[] value) implements MetadataRecord {

        @Override
        public boolean equals(Object other) {
            return other instanceof ValueSet set && kind.equals(set.kind) && name.equals(set.name) && Arrays.equals(value, set.value);
        }

        @Override
        public int hashCode() {
            return Objects.hash(kind, name, Arrays.hashCode(value));
        }

        /** Omits the value, which may be a credential. */
        @Override
        public String toString() {
            return "ValueSet[" + kind + " " + name + ", " + (value == null ? "deleted" : value.length + " bytes") + "]";
        }
    }

    /** Whoever created the topic chose how many replicas it has, so that does not follow the number of nodes. */
    record ReplicationFixed(Uuid topic) implements MetadataRecord {
    }

    /** Every node supports that {@link MetadataVersion}, so its records may be written from now on. */
    record MetadataVersionSet(short version) implements MetadataRecord {
    }

    /** The controller decided on a partition; a node that is alone writes none. */
    record PartitionSet(Uuid topic, int index, PartitionState state) implements MetadataRecord {
    }
}
