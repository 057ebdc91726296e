package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The controller's decisions: broker registration, heartbeats, broker fencing, and the leader elections that follow
 * from them.
 *
 * <p>This class has no thread and no clock. The caller uses it from one thread at a time, commits the records of a
 * decision atomically, passes the resulting image to {@link #onCommit}, and only then asks for the next decision. If
 * the outcome of a commit is unknown, the caller must discard this controller and create a new one from an up-to-date
 * image. A commit can also be rejected because another node changed the image first, so nothing here relies on a
 * decision before an image contains it.
 *
 * <p>A heartbeat response may be sent only while this node holds the quorum's leader lease. The next controller's
 * leases start when it takes over, and this controller's last response must precede that.
 */
public final class Controller {

    private final long firstIndex;
    /**
     * The metadata index at which each node was fenced. Until it has applied that index, the node may believe that it
     * still leads partitions which have new leaders.
     */
    private final Map<Integer, Long> fencedAt = new HashMap<>();
    /** Nodes from which this controller has had a heartbeat. */
    private final Set<Integer> heartbeatSeen = new HashSet<>();
    /** Nodes that have asked to register while the image still shows their former process as running. */
    private final Set<Integer> restarting = new HashSet<>();
    /** Incarnations that a later registration has listed as its predecessors. Their requests are stale. */
    private final Set<Uuid> predecessors = new HashSet<>();

    private ClusterImage image;
    private Leases leases;

    /**
     * @param image all committed metadata
     * @param index the index of the last record in the image
     * @param now monotonic time in milliseconds, as everywhere in this class
     */
    public Controller(ClusterImage image, long index, LeaseTimes times, long now) {
        this.image = image;
        this.firstIndex = index;
        this.leases = Leases.granted(times, image.nodes().live(), now);
    }

    /** Advances to the image that is committed up to that index. */
    public void onCommit(ClusterImage next, long nextIndex) {
        for (NodeImage node : next.nodes().all()) {
            if (node.fenced()
                    && image.nodes()
                            .node(node.id())
                            .filter(before -> before.fenced() && before.epoch() == node.epoch())
                            .isEmpty()) {
                fencedAt.put(node.id(), nextIndex);
            }
        }
        leases = leases.retaining(next.nodes().live());
        restarting.retainAll(next.nodes().live());
        image = next;
    }

    public ClusterImage image() {
        return image;
    }

    /** Returns when the next lease expires, and {@link #fenceExpired} has work to do. */
    public long nextDeadline() {
        return leases.nextExpiry();
    }

    /** Broker fencing: fences the nodes whose leases have expired. */
    public Decision fenceExpired(long now) {
        // The previous controller's last decision may have unfenced a node.
        leases = leases.withNew(image.nodes().live(), now);
        List<Integer> expired = leases.expired(now);
        return Decision.accepted(expired.isEmpty() ? List.of() : fenceRecords(expired));
    }

    /** Fences a node without waiting for its lease to expire, because its process is dead or shutting down. */
    public Decision fenceBroker(int node, long epoch) {
        if (!image.nodes().isLive(node, epoch)) {
            return Decision.accepted(List.of());
        }
        return Decision.accepted(fenceRecords(List.of(node)));
    }

    /**
     * Renews the node's lease, and unfences the node once it has caught up. The response grants a lease if the node is
     * unfenced after the decision's records are applied.
     */
    public Decision heartbeat(Heartbeat heartbeat, long now) {
        NodeImage node = image.nodes().node(heartbeat.node()).orElse(null);
        if (node == null) {
            return Decision.rejected(Errors.BROKER_ID_NOT_REGISTERED);
        }
        if (node.epoch() != heartbeat.epoch()) {
            return Decision.rejected(Errors.STALE_BROKER_EPOCH);
        }
        heartbeatSeen.add(heartbeat.node());
        restarting.remove(heartbeat.node());
        if (!node.fenced()) {
            leases = leases.renewed(heartbeat.node(), now);
            return Decision.accepted(List.of());
        }
        if (heartbeat.appliedIndex() < fencedAt.getOrDefault(heartbeat.node(), firstIndex)) {
            return Decision.accepted(List.of());
        }
        leases = leases.renewed(heartbeat.node(), now);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.NodeFenced(heartbeat.node(), false));
        records.addAll(
                electLeaders(id -> id == heartbeat.node() || image.nodes().isLive(id)));
        return Decision.accepted(records);
    }

    /**
     * Registers a node, fenced, with a new broker epoch. Its partitions get new leaders, and {@link RestartedNode}
     * decides which of them it may lead again.
     *
     * @return a decision with the error {@code DUPLICATE_BROKER_REGISTRATION} if another process has that id and a
     *     lease, {@code UNSUPPORTED_VERSION} if its release is too old, {@code INVALID_REGISTRATION} if it has been
     *     replaced or decommissioned, or {@code NOT_CONTROLLER} if it must retry
     */
    public Decision register(Registration registration, long now) {
        NodeImage before = image.nodes().node(registration.node()).orElse(null);
        if (before != null && before.incarnation().equals(registration.incarnation())) {
            // A retry after a lost response.
            return Decision.accepted(List.of());
        }
        if (predecessors.contains(registration.incarnation())) {
            return Decision.rejected(Errors.STALE_BROKER_EPOCH);
        }
        if (MetadataVersion.supportedBy(registration.features()) < image.nodes().metadataVersion()) {
            return Decision.rejected(Errors.UNSUPPORTED_VERSION);
        }
        if (NodeRemoval.isReplaced(image, registration)
                || NodeRemoval.isDecommissioned(image, registration.logDirs())) {
            return Decision.rejected(Errors.INVALID_REGISTRATION);
        }
        // Only one process at a time uses a data directory, so a process that knows the last broker epoch succeeds the
        // one that held it. Any other request may come from a second node with that id, or be a stale message. It is
        // rejected while the lease is valid, because the holder may still be leading partitions.
        boolean isSuccessor = before == null || before.epoch() == registration.previousEpoch();
        if (!isSuccessor && leases.isValid(registration.node(), now)) {
            return Decision.rejected(Errors.DUPLICATE_BROKER_REGISTRATION);
        }
        List<MetadataRecord> records = new ArrayList<>();
        if (image.nodes().isLive(registration.node())) {
            restarting.add(registration.node());
            // After a full outage the image shows all nodes as running. If they left the ISR one by one, the first
            // would count as lacking records that the others might have committed. Fenced together, all stay eligible.
            if (!image.nodes().live().stream()
                    .allMatch(node -> heartbeatSeen.contains(node) || restarting.contains(node))) {
                return Decision.rejected(Errors.NOT_CONTROLLER);
            }
            records.addAll(fenceRecords(
                    image.nodes().live().stream().filter(restarting::contains).toList()));
        }
        registration.storage().incarnations().stream()
                .filter(id -> !id.equals(registration.incarnation()))
                .forEach(predecessors::add);
        ClusterImage stopped = image.with(records);
        records.add(new MetadataRecord.NodeRegistered(
                registration.node(),
                image.nodes().lastEpoch() + 1,
                registration.incarnation(),
                registration.addresses(),
                registration.rack(),
                registration.logDirs(),
                registration.features()));
        RestartedNode restarted = new RestartedNode(image, registration);
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = stopped.partition(topic, index);
                LeaderElection election = new LeaderElection(
                        stopped.nodes()::isLive, Replication.minIsr(image, topic, state.establishedReplicaCount()));
                PartitionState next = restarted.apply(election, topic, index, state);
                if (!next.equals(state)) {
                    records.add(new MetadataRecord.PartitionSet(topic.id(), index, next));
                }
            }
        }
        return Decision.accepted(records);
    }

    /** Returns whether the node's data directory predates its last registration, as after a restore from a backup. */
    public boolean isRestored(Registration registration) {
        return new RestartedNode(image, registration).isRestored();
    }

    /** Handles a leader's request to shrink or expand the ISR. */
    public Decision alterIsr(IsrChangeRequest request) {
        return IsrChange.decide(image, request);
    }

    private List<MetadataRecord> fenceRecords(List<Integer> nodes) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int node : nodes) {
            records.add(new MetadataRecord.NodeFenced(node, true));
        }
        records.addAll(electLeaders(id -> !nodes.contains(id) && image.nodes().isLive(id)));
        return records;
    }

    private List<MetadataRecord> electLeaders(IntPredicate live) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                PartitionState state = image.partition(topic, partition);
                PartitionState next = new LeaderElection(
                                live, Replication.minIsr(image, topic, state.establishedReplicaCount()))
                        .elect(state);
                if (!next.equals(state)) {
                    records.add(new MetadataRecord.PartitionSet(topic.id(), partition, next));
                }
            }
        }
        return records;
    }
}
