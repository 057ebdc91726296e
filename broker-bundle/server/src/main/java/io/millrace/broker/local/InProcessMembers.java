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
 * Those who read logs in some process of the cluster and are in a group, which another node may coordinate. The cluster's metadata tells all nodes of them, and
 * each enters those whose group it coordinates, as long as it does. A node that is alone enters its own at once.
 */
public final class InProcessMembers implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(InProcessMembers.class);
    private static final String KIND = "group-member";

    /** @param nodeEpoch of the registration of its process; -1 as long as that is alone */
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
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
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
            } catch (IOException damaged) {
                throw new UncheckedIOException("a member of a group cannot be read", damaged);
            }
        }

        Joined since(long epoch) {
            return new Joined(node, epoch, group, clientId, partitions);
        }
    }

    /** @param keeper the leadership in which the group is coordinated; null as long as this node is alone */
    private record Entered(GroupMember member, LedPartition keeper) {
    }

    private final ClusterMetadata metadata;
    private final Coordinators coordinators;
    private final Map<String, Joined> own = new ConcurrentHashMap<>();
    private final Semaphore signal = new Semaphore(0);
    /** Guarded by the monitor: those that are in a group that this node coordinates. */
    private final Map<String, Entered> entered = new HashMap<>();
    private volatile boolean closed;

    public InProcessMembers(ClusterMetadata metadata, Coordinators coordinators) {
        this.metadata = metadata;
        this.coordinators = coordinators;
        metadata.onChange(signal::release);
        Thread.ofVirtual().name("members in processes").start(this::work);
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
                    } catch (RuntimeException later) {
                        LOG.debug("members of groups are not told to others yet: {}", later.toString());
                        Thread.sleep(1_000);
                        signal.release();
                    }
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** This node's members are told to all, and nobody is told of those whose process is no more. */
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
