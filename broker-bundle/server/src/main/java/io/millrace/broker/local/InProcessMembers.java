package io.millrace.broker.local;

import io.millrace.api.broker.GroupMember;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.metadata.NodeImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group membership of in-process log readers, whose group another node may coordinate. The members are published in the
 * cluster metadata, and each node adds them to the groups that it currently coordinates. A single node adds its own
 * members at once.
 */
public final class InProcessMembers implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(InProcessMembers.class);
    private static final String KIND = "group-member";

    /** @param nodeEpoch the registration epoch of the member's node; -1 while that is a single node */
    private record Joined(int node, long nodeEpoch, String group, String clientId, Map<String, Integer> partitions) {

        byte[] bytes() {
            try {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                DataOutputStream out = new DataOutputStream(bytes);
                out.writeInt(node);
                out.writeLong(nodeEpoch);
                out.writeUTF(group);
                out.writeUTF(clientId);
                out.writeInt(partitions.size());
                for (Map.Entry<String, Integer> topic : partitions.entrySet()) {
                    out.writeUTF(topic.getKey());
                    out.writeInt(topic.getValue());
                }
                return bytes.toByteArray();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        static Joined read(byte[] value) {
            try {
                DataInputStream in = new DataInputStream(new ByteArrayInputStream(value));
                int node = in.readInt();
                long epoch = in.readLong();
                String group = in.readUTF();
                String clientId = in.readUTF();
                Map<String, Integer> partitions = new TreeMap<>();
                for (int left = in.readInt(); left > 0; left--) {
                    partitions.put(in.readUTF(), in.readInt());
                }
                return new Joined(node, epoch, group, clientId, partitions);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot decode an in-process group member", e);
            }
        }

        Joined since(long epoch) {
            return new Joined(node, epoch, group, clientId, partitions);
        }
    }

    /** @param keeper the coordinator's partition and leader epoch; null while this is a single node */
    private record Entered(GroupMember member, LedPartition keeper) {
    }

    private final ClusterMetadata metadata;
    private final Coordinators coordinators;
    private final Map<String, Joined> own = new ConcurrentHashMap<>();
    private final Semaphore signal = new Semaphore(0);
    /** The members of the groups that this node coordinates. Guarded by {@code this}. */
    private final Map<String, Entered> entered = new HashMap<>();
    private volatile boolean closed;

    public InProcessMembers(ClusterMetadata metadata, Coordinators coordinators) {
        this.metadata = metadata;
        this.coordinators = coordinators;
        metadata.onChange(signal::release);
        Thread.ofVirtual().name("in-process group members").start(this::work);
    }

    /** @see io.millrace.api.broker.Broker#join */
    public GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
        String id = clientId + "-" + UUID.randomUUID();
        Joined joined = new Joined(metadata.self().id(), -1, group, clientId, partitions);
        synchronized (this) {
            if (metadata.image().nodes().isEmpty()) {
                entered.put(id, new Entered(coordinators.join(group, clientId, partitions), null));
            }
            own.put(id, joined);
        }
        signal.release();
        return () -> leave(id);
    }

    private void leave(String id) {
        if (own.remove(id) == null) {
            return;
        }
        synchronized (this) {
            Entered member = entered.remove(id);
            if (member != null) {
                member.member.close();
            }
        }
        signal.release();
    }

    private void work() {
        try {
            while (true) {
                signal.acquire();
                signal.drainPermits();
                if (closed) {
                    return;
                }
                if (!metadata.image().nodes().isEmpty()) {
                    try {
                        metadata.decide(this::changes);
                        enter(metadata.image());
                    } catch (RuntimeException e) {
                        LOG.debug("cannot publish in-process group members, will retry: {}", e.toString());
                        Thread.sleep(1_000);
                        signal.release();
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Publishes this node's members, and removes those that have left or whose process has ended. */
    private List<ValueSet> changes(ClusterImage now) {
        Map<String, byte[]> known = now.values().of(KIND);
        long epoch = now.nodes().node(metadata.self().id()).map(NodeImage::epoch).orElse(-1L);
        List<ValueSet> changes = new ArrayList<>();
        own.forEach((id, joined) -> {
            if (!known.containsKey(id)) {
                changes.add(new ValueSet(KIND, id, joined.since(epoch).bytes()));
            }
        });
        known.forEach((id, value) -> {
            Joined joined = Joined.read(value);
            boolean isHere = joined.node == metadata.self().id();
            if (isHere ? !own.containsKey(id) : !now.nodes().isLive(joined.node, joined.nodeEpoch)) {
                changes.add(new ValueSet(KIND, id, null));
            }
        });
        return changes;
    }

    private synchronized void enter(ClusterImage image) {
        Map<String, byte[]> known = image.values().of(KIND);
        entered.entrySet().removeIf(member -> {
            byte[] value = known.get(member.getKey());
            boolean stays = value != null && keeper(Joined.read(value).group).filter(there -> there.equals(member.getValue().keeper)).isPresent();
            if (!stays) {
                member.getValue().member.close();
            }
            return !stays;
        });
        known.forEach((id, value) -> {
            Joined joined = Joined.read(value);
            if (!entered.containsKey(id)) {
                keeper(joined.group).ifPresent(keeper ->
                        entered.put(id, new Entered(coordinators.join(joined.group, joined.clientId, joined.partitions), keeper)));
            }
        });
    }

    /** Empty if another node coordinates the group. */
    private Optional<LedPartition> keeper(String group) {
        return metadata.leader(coordinators.groupPartition(group));
    }

    @Override
    public void close() {
        closed = true;
        signal.release();
    }
}
