package io.millrace.broker.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The registered nodes by id, and the next free producer id. Empty on a standalone node. Immutable. */
public final class ClusterNodes {

    /** A standalone node counts from 0 and never gets this far. */
    private static final long FIRST_PRODUCER_ID = 1L << 40;

    static final ClusterNodes NONE = new ClusterNodes(new TreeMap<>(), 0, FIRST_PRODUCER_ID, MetadataVersion.INITIAL);

    private final TreeMap<Integer, NodeImage> byId;
    private final long lastEpoch;
    private final long nextProducerId;
    private final short metadataVersion;

    private ClusterNodes(TreeMap<Integer, NodeImage> byId, long lastEpoch, long nextProducerId, short metadataVersion) {
        this.byId = byId;
        this.lastEpoch = lastEpoch;
        this.nextProducerId = nextProducerId;
        this.metadataVersion = metadataVersion;
    }

    long nextProducerId() {
        return nextProducerId;
    }

    ClusterNodes withNextProducerId(long next) {
        return new ClusterNodes(byId, lastEpoch, Math.max(nextProducerId, next), metadataVersion);
    }

    /** @see MetadataVersion */
    public short metadataVersion() {
        return metadataVersion;
    }

    ClusterNodes withMetadataVersion(short version) {
        return new ClusterNodes(byId, lastEpoch, nextProducerId, version);
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public Collection<NodeImage> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    public Optional<NodeImage> node(int id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns whether the node is registered and unfenced, so that it may lead and be in an ISR. */
    public boolean isLive(int id) {
        NodeImage node = byId.get(id);
        return node != null && !node.fenced();
    }

    /** Like {@link #isLive(int)}, and also requires that broker epoch. */
    public boolean isLive(int id, long epoch) {
        return isLive(id) && byId.get(id).epoch() == epoch;
    }

    /** Returns the ids of the unfenced nodes. */
    public List<Integer> live() {
        return byId.values().stream()
                .filter(node -> !node.fenced())
                .map(NodeImage::id)
                .toList();
    }

    /** Returns whether both have the same nodes in the same state. */
    boolean hasNodesOf(ClusterNodes other) {
        return byId == other.byId;
    }

    /** Returns the highest broker epoch ever assigned, including to nodes that were unregistered. */
    public long lastEpoch() {
        return lastEpoch;
    }

    ClusterNodes with(MetadataRecord.NodeRegistered node) {
        return with(new NodeImage(
                node.id(),
                node.epoch(),
                node.incarnation(),
                node.addresses(),
                node.rack(),
                node.logDirs(),
                node.features(),
                true));
    }

    ClusterNodes with(MetadataRecord.NodeFenced fenced) {
        return with(existing(fenced.id()).withFenced(fenced.fenced()));
    }

    ClusterNodes without(int id) {
        TreeMap<Integer, NodeImage> copy = new TreeMap<>(byId);
        copy.remove(existing(id).id());
        return new ClusterNodes(copy, lastEpoch, nextProducerId, metadataVersion);
    }

    ClusterNodes withLastEpoch(long epoch) {
        return new ClusterNodes(byId, Math.max(lastEpoch, epoch), nextProducerId, metadataVersion);
    }

    private ClusterNodes with(NodeImage node) {
        TreeMap<Integer, NodeImage> changed = new TreeMap<>(byId);
        changed.put(node.id(), node);
        return new ClusterNodes(changed, Math.max(lastEpoch, node.epoch()), nextProducerId, metadataVersion);
    }

    private NodeImage existing(int id) {
        return node(id).orElseThrow(
                        () -> new IllegalStateException("metadata journal: node " + id + " is not registered"));
    }

    List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>();
        if (metadataVersion > MetadataVersion.INITIAL) {
            records.add(new MetadataRecord.MetadataVersionSet(metadataVersion));
        }
        if (lastEpoch > 0) {
            records.add(new MetadataRecord.NodeEpochsCounted(lastEpoch));
        }
        if (nextProducerId > FIRST_PRODUCER_ID) {
            records.add(new MetadataRecord.ProducerIdsTaken(nextProducerId));
        }
        for (NodeImage node : byId.values()) {
            records.add(new MetadataRecord.NodeRegistered(
                    node.id(),
                    node.epoch(),
                    node.incarnation(),
                    node.addresses(),
                    node.rack(),
                    node.logDirs(),
                    node.features()));
            if (!node.fenced()) {
                records.add(new MetadataRecord.NodeFenced(node.id(), false));
            }
        }
        return records;
    }
}
