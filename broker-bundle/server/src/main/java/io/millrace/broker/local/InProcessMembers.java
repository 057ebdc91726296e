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
    private record Member(int node, long nodeEpoch, String group, String clientId, Map<String, Integer> partitions) {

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

        static Member read(byte[] value) {
            try {
                DataInputStream in = new DataInputStream(new ByteArrayInputStream(value));
                int node = in.readInt();
                long epoch = in.readLong();
                String group = in.readUTF();
                String clientId = in.readUTF();
                Map<String, Integer> partitions = new TreeMap<>();
                for (int remaining = in.readInt(); remaining > 0; remaining--) {
                    partitions.put(in.readUTF(), in.readInt());
                }
                return new Member(node, epoch, group, clientId, partitions);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot decode an in-process group member", e);
            }
        }

        Member withNodeEpoch(long epoch) {
            return new Member(node, epoch, group, clientId, partitions);
        }
    }

    /** @param coordinator the coordinator's partition and leader epoch; null while this is a single node */
    private record ActiveMember(GroupMember member, LedPartition coordinator) {}

    private final ClusterMetadata metadata;
    private final Coordinators coordinators;
    private final Map<String, Member> localMembers = new ConcurrentHashMap<>();
    private final Semaphore signal = new Semaphore(0);
    /** The members of the groups that this node coordinates. Guarded by {@code this}. */
    private final Map<String, ActiveMember> active = new HashMap<>();

    private volatile boolean closed;

    public InProcessMembers(ClusterMetadata metadata, Coordinators coordinators) {
        this.metadata = metadata;
        this.coordinators = coordinators;
        metadata.onChange(signal::release);
        Thread.ofVirtual().name("in-process group members").start(this::run);
    }

    /** @see io.millrace.api.broker.Broker#join */
    public GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
        String id = clientId + "-" + UUID.randomUUID();
        Member joined = new Member(metadata.self().id(), -1, group, clientId, partitions);
        synchronized (this) {
            if (metadata.image().nodes().isEmpty()) {
                active.put(id, new ActiveMember(coordinators.join(group, clientId, partitions), null));
            }
            localMembers.put(id, joined);
        }
        signal.release();
        return () -> leave(id);
    }

    private void leave(String id) {
        if (localMembers.remove(id) == null) {
            return;
        }
        synchronized (this) {
            ActiveMember member = active.remove(id);
            if (member != null) {
                member.member.close();
            }
        }
        signal.release();
    }

    private void run() {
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
                        reconcile(metadata.image());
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
    private List<ValueSet> changes(ClusterImage image) {
        Map<String, byte[]> published = image.values().of(KIND);
        long epoch =
                image.nodes().node(metadata.self().id()).map(NodeImage::epoch).orElse(-1L);
        List<ValueSet> changes = new ArrayList<>();
        localMembers.forEach((id, joined) -> {
            if (!published.containsKey(id)) {
                changes.add(new ValueSet(KIND, id, joined.withNodeEpoch(epoch).bytes()));
            }
        });
        published.forEach((id, value) -> {
            Member joined = Member.read(value);
            boolean isLocal = joined.node == metadata.self().id();
            if (isLocal ? !localMembers.containsKey(id) : !image.nodes().isLive(joined.node, joined.nodeEpoch)) {
                changes.add(new ValueSet(KIND, id, null));
            }
        });
        return changes;
    }

    private synchronized void reconcile(ClusterImage image) {
        Map<String, byte[]> published = image.values().of(KIND);
        active.entrySet().removeIf(member -> {
            byte[] value = published.get(member.getKey());
            boolean stays = value != null
                    && coordinatorOf(Member.read(value).group)
                            .filter(current -> current.equals(member.getValue().coordinator))
                            .isPresent();
            if (!stays) {
                member.getValue().member.close();
            }
            return !stays;
        });
        published.forEach((id, value) -> {
            Member joined = Member.read(value);
            if (!active.containsKey(id)) {
                coordinatorOf(joined.group)
                        .ifPresent(coordinator -> active.put(
                                id,
                                new ActiveMember(
                                        coordinators.join(joined.group, joined.clientId, joined.partitions),
                                        coordinator)));
            }
        });
    }

    /** Empty if another node coordinates the group. */
    private Optional<LedPartition> coordinatorOf(String group) {
        return metadata.leader(coordinators.groupPartition(group));
    }

    @Override
    public void close() {
        closed = true;
        signal.release();
    }
}
