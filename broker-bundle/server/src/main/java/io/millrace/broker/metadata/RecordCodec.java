package io.millrace.broker.metadata;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Metadata records as bytes: a type, the version of its layout, its fields. */
final class RecordCodec {

    /** In bytes of UTF-8, as {@link DataOutputStream#writeUTF} has it. */
    static final int LONGEST_STRING = 65_535;
    private static final byte VERSION = 0;
    private static final byte LEADER_STARTED = 1;
    private static final byte TOPIC_CREATED = 2;
    private static final byte TOPIC_DELETED = 3;
    private static final byte PARTITIONS_ADDED = 4;
    private static final byte TOPIC_CONFIGURED = 5;
    private static final byte STARTS_COUNTED = 6;
    private static final byte QUOTAS_SET = 20;
    private static final byte RESOURCE_CONFIGURED = 30;
    private static final byte NODE_REGISTERED = 40;
    private static final byte NODE_FENCED = 41;
    private static final byte NODE_REMOVED = 42;
    private static final byte NODE_EPOCHS_COUNTED = 43;
    private static final byte PRODUCER_IDS_TAKEN = 44;
    private static final byte VALUE_SET = 45;
    private static final byte METADATA_VERSION_SET = 46;
    /** A value of {@link TieredTopics}. Releases without tiered storage must reject it, also on a single node: they would miss the remote records. */
    private static final byte TIER_VALUE_SET = 47;
    private static final byte PARTITION_SET = 50;
    private static final byte REPLICATION_FIXED = 51;
    /** A partition state followed by its last known ELR; from {@link MetadataVersion#UNCLEAN_RECOVERY} on. */
    private static final byte PARTITION_SET_WITH_LAST_KNOWN_ELR = 52;

    private RecordCodec() {
    }

    static byte[] encode(MetadataRecord record) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(128);
        DataOutputStream out = new DataOutputStream(bytes);
        switch (record) {
            case MetadataRecord.LeaderStarted started -> {
                type(out, LEADER_STARTED);
                out.writeInt(started.nodeId());
            }
            case MetadataRecord.TopicCreated created -> {
                type(out, TOPIC_CREATED);
                id(out, created.id());
                out.writeUTF(created.name());
                out.writeInt(created.partitions());
                out.writeInt(created.bornAt());
                config(out, created.config());
            }
            case MetadataRecord.TopicDeleted deleted -> {
                type(out, TOPIC_DELETED);
                id(out, deleted.id());
            }
            case MetadataRecord.PartitionsAdded added -> {
                type(out, PARTITIONS_ADDED);
                id(out, added.id());
                out.writeInt(added.partitions());
            }
            case MetadataRecord.TopicConfigured configured -> {
                type(out, TOPIC_CONFIGURED);
                id(out, configured.id());
                config(out, configured.config());
            }
            case MetadataRecord.ResourceConfigured configured -> {
                type(out, RESOURCE_CONFIGURED);
                out.writeByte(configured.resource().type().id());
                out.writeUTF(configured.resource().name());
                config(out, configured.config());
            }
            case MetadataRecord.StartsCounted counted -> {
                type(out, STARTS_COUNTED);
                out.writeInt(counted.starts());
            }
            case MetadataRecord.QuotasSet set -> {
                type(out, QUOTAS_SET);
                quotas(out, set);
            }
            case MetadataRecord.NodeRegistered node -> {
                type(out, NODE_REGISTERED);
                NodeRecordCodec.write(out, node);
            }
            case MetadataRecord.NodeFenced fenced -> {
                type(out, NODE_FENCED);
                out.writeInt(fenced.id());
                out.writeBoolean(fenced.fenced());
            }
            case MetadataRecord.NodeRemoved removed -> {
                type(out, NODE_REMOVED);
                out.writeInt(removed.id());
            }
            case MetadataRecord.NodeEpochsCounted counted -> {
                type(out, NODE_EPOCHS_COUNTED);
                out.writeLong(counted.last());
            }
            case MetadataRecord.ProducerIdsTaken taken -> {
                type(out, PRODUCER_IDS_TAKEN);
                out.writeLong(taken.next());
            }
            case MetadataRecord.ValueSet set -> {
                type(out, set.kind().equals(TieredTopics.KIND) ? TIER_VALUE_SET : VALUE_SET);
                out.writeUTF(set.kind());
                out.writeUTF(set.name());
                out.writeInt(set.value() == null ? -1 : set.value().length);
                if (set.value() != null) {
                    out.write(set.value());
                }
            }
            case MetadataRecord.ReplicationFixed fixed -> {
                type(out, REPLICATION_FIXED);
                id(out, fixed.topic());
            }
            case MetadataRecord.PartitionSet set -> {
                List<Integer> lastKnownElr = set.state().lastKnownElr();
                type(out, lastKnownElr.isEmpty() ? PARTITION_SET : PARTITION_SET_WITH_LAST_KNOWN_ELR);
                id(out, set.topic());
                out.writeInt(set.index());
                partition(out, set.state());
                if (!lastKnownElr.isEmpty()) {
                    nodes(out, lastKnownElr);
                }
            }
            case MetadataRecord.MetadataVersionSet set -> {
                type(out, METADATA_VERSION_SET);
                out.writeShort(set.version());
            }
        }
        return bytes.toByteArray();
    }

    /** @throws IOException for a type or version of a later release, or fields that end early */
    static MetadataRecord decode(DataInputStream in) throws IOException {
        byte type = in.readByte();
        byte version = in.readByte();
        if (version != VERSION) {
            throw new IOException("record type " + type + " has layout version " + version + ", but this release supports " + VERSION + "; it was written by a later release");
        }
        return switch (type) {
            case LEADER_STARTED -> new MetadataRecord.LeaderStarted(in.readInt());
            case TOPIC_CREATED -> new MetadataRecord.TopicCreated(id(in), in.readUTF(), in.readInt(), in.readInt(), config(in));
            case TOPIC_DELETED -> new MetadataRecord.TopicDeleted(id(in));
            case PARTITIONS_ADDED -> new MetadataRecord.PartitionsAdded(id(in), in.readInt());
            case TOPIC_CONFIGURED -> new MetadataRecord.TopicConfigured(id(in), config(in));
            case STARTS_COUNTED -> new MetadataRecord.StartsCounted(in.readInt());
            case QUOTAS_SET -> quotas(in);
            case RESOURCE_CONFIGURED -> new MetadataRecord.ResourceConfigured(
                    new ConfigResource(ConfigResource.Type.forId(in.readByte()), in.readUTF()), config(in));
            case NODE_REGISTERED -> NodeRecordCodec.read(in);
            case NODE_FENCED -> new MetadataRecord.NodeFenced(in.readInt(), in.readBoolean());
            case NODE_REMOVED -> new MetadataRecord.NodeRemoved(in.readInt());
            case NODE_EPOCHS_COUNTED -> new MetadataRecord.NodeEpochsCounted(in.readLong());
            case PARTITION_SET -> new MetadataRecord.PartitionSet(id(in), in.readInt(), partition(in));
            case PARTITION_SET_WITH_LAST_KNOWN_ELR -> new MetadataRecord.PartitionSet(id(in), in.readInt(), partition(in).withLastKnownElr(nodes(in)));
            case METADATA_VERSION_SET -> metadataVersion(in.readShort());
            case PRODUCER_IDS_TAKEN -> new MetadataRecord.ProducerIdsTaken(in.readLong());
            case VALUE_SET, TIER_VALUE_SET -> new MetadataRecord.ValueSet(in.readUTF(), in.readUTF(), value(in));
            case REPLICATION_FIXED -> new MetadataRecord.ReplicationFixed(id(in));
            default -> throw new IOException("record type " + type + " is unknown; it was written by a later release");
        };
    }

    private static MetadataRecord metadataVersion(short version) throws IOException {
        if (version > MetadataVersion.LATEST) {
            throw new IOException("the cluster is at metadata version " + version + ", and this release supports up to " + MetadataVersion.LATEST
                    + "; it was written by a later release");
        }
        return new MetadataRecord.MetadataVersionSet(version);
    }

    private static void type(DataOutputStream out, byte type) throws IOException {
        out.writeByte(type);
        out.writeByte(VERSION);
    }

    static void id(DataOutputStream out, Uuid id) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    static Uuid id(DataInputStream in) throws IOException {
        return new Uuid(in.readLong(), in.readLong());
    }

    private static byte[] value(DataInputStream in) throws IOException {
        int length = in.readInt();
        return length < 0 ? null : in.readNBytes(length);
    }

    private static void config(DataOutputStream out, Map<String, String> config) throws IOException {
        out.writeInt(config.size());
        for (Map.Entry<String, String> entry : new TreeMap<>(config).entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeUTF(entry.getValue());
        }
    }

    private static Map<String, String> config(DataInputStream in) throws IOException {
        int size = in.readInt();
        Map<String, String> config = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            config.put(in.readUTF(), in.readUTF());
        }
        return config;
    }

    private static void quotas(DataOutputStream out, MetadataRecord.QuotasSet set) throws IOException {
        out.writeInt(set.entity().size());
        for (Map.Entry<String, String> part : new TreeMap<>(set.entity()).entrySet()) {
            out.writeUTF(part.getKey());
            out.writeBoolean(part.getValue() != null);
            if (part.getValue() != null) {
                out.writeUTF(part.getValue());
            }
        }
        out.writeInt(set.values().size());
        for (Map.Entry<String, Double> value : new TreeMap<>(set.values()).entrySet()) {
            out.writeUTF(value.getKey());
            out.writeDouble(value.getValue());
        }
    }

    private static MetadataRecord quotas(DataInputStream in) throws IOException {
        Map<String, String> entity = new TreeMap<>();
        for (int parts = in.readInt(); parts > 0; parts--) {
            entity.put(in.readUTF(), in.readBoolean() ? in.readUTF() : null);
        }
        Map<String, Double> values = new TreeMap<>();
        for (int keys = in.readInt(); keys > 0; keys--) {
            values.put(in.readUTF(), in.readDouble());
        }
        return new MetadataRecord.QuotasSet(entity, values);
    }

    private static void partition(DataOutputStream out, PartitionState state) throws IOException {
        for (List<Integer> nodes : List.of(state.replicas(), state.adding(), state.removing(), state.isr(), state.elr())) {
            nodes(out, nodes);
        }
        out.writeInt(state.leader());
        out.writeInt(state.leaderEpoch());
        out.writeInt(state.partitionEpoch());
    }

    private static PartitionState partition(DataInputStream in) throws IOException {
        return new PartitionState(nodes(in), nodes(in), nodes(in), nodes(in), nodes(in), in.readInt(), in.readInt(), in.readInt());
    }

    private static void nodes(DataOutputStream out, List<Integer> nodes) throws IOException {
        out.writeInt(nodes.size());
        for (int node : nodes) {
            out.writeInt(node);
        }
    }

    private static List<Integer> nodes(DataInputStream in) throws IOException {
        List<Integer> nodes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            nodes.add(in.readInt());
        }
        return nodes;
    }
}
