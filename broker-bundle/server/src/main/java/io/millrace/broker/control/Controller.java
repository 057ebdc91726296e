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
    private final Set<Integer> heard = new HashSet<>();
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
    public void follow(ClusterImage next, long nextIndex) {
        for (NodeImage node : next.nodes().all()) {
            if (node.fenced() && image.nodes().node(node.id()).filter(before -> before.fenced() && before.epoch() == node.epoch()).isEmpty()) {
                fencedAt.put(node.id(), nextIndex);
            }
        }
        leases = leases.of(next.nodes().live());
        restarting.retainAll(next.nodes().live());
        image = next;
    }

    public ClusterImage image() {
        return image;
    }

    /** Returns when the next lease expires, and {@link #fenceExpired} has work to do. */
    public long nextDeadline() {
        return leases.nextEnd();
    }

    /** Broker fencing: fences the nodes whose leases have expired. */
    public Decision onTime(long now) {
        // The previous controller's last decision may have unfenced a node.
        leases = leases.withNew(image.nodes().live(), now);
        List<Integer> silent = leases.expired(now);
        return Decision.done(silent.isEmpty() ? List.of() : fenced(silent));
    }

    /** Fences a node without waiting for its lease to expire, because its process is dead or shutting down. */
    public Decision gone(int node, long epoch) {
        if (!image.nodes().isLive(node, epoch)) {
            return Decision.done(List.of());
        }
        return Decision.done(fenced(List.of(node)));
    }

    /**
     * Renews the node's lease, and unfences the node once it has caught up. The response grants a lease if the node is
     * unfenced after the decision's records are applied.
     */
    public Decision heartbeat(Heartbeat beat, long now) {
        NodeImage node = image.nodes().node(beat.node()).orElse(null);
        if (node == null) {
            return Decision.refused(Errors.BROKER_ID_NOT_REGISTERED);
        }
        if (node.epoch() != beat.epoch()) {
            return Decision.refused(Errors.STALE_BROKER_EPOCH);
        }
        heard.add(beat.node());
        restarting.remove(beat.node());
        if (!node.fenced()) {
            leases = leases.renewed(beat.node(), now);
            return Decision.done(List.of());
        }
        if (beat.applied() < fencedAt.getOrDefault(beat.node(), firstIndex)) {
            return Decision.done(List.of());
        }
        leases = leases.renewed(beat.node(), now);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.NodeFenced(beat.node(), false));
        records.addAll(settled(id -> id == beat.node() || image.nodes().isLive(id)));
        return Decision.done(records);
    }

    /**
     * Registers a node, fenced, with a new broker epoch. Its partitions get new leaders, and {@link RestartedNode}
     * decides which of them it may lead again.
     *
     * @return a decision with the error {@code DUPLICATE_BROKER_REGISTRATION} if another process has that id and a
     *     lease, {@code UNSUPPORTED_VERSION} if its release is too old, {@code INVALID_REGISTRATION} if it has been
     *     replaced, or {@code NOT_CONTROLLER} if it must retry
     */
    public Decision register(Registration asked, long now) {
        NodeImage before = image.nodes().node(asked.node()).orElse(null);
        if (before != null && before.incarnation().equals(asked.incarnation())) {
            // A retry after a lost response.
            return Decision.done(List.of());
        }
        if (predecessors.contains(asked.incarnation())) {
            return Decision.refused(Errors.STALE_BROKER_EPOCH);
        }
        if (MetadataVersion.supportedBy(asked.features()) < image.nodes().metadataVersion()) {
            return Decision.refused(Errors.UNSUPPORTED_VERSION);
        }
        if (NodeRemoval.isReplaced(image, asked)) {
            return Decision.refused(Errors.INVALID_REGISTRATION);
        }
        // Only one process at a time uses a data directory, so a process that knows the last broker epoch succeeds the
        // one that held it. Any other request may come from a second node with that id, or be a stale message. It is
        // rejected while the lease is valid, because the holder may still be leading partitions.
        boolean isSuccessor = before == null || before.epoch() == asked.previousEpoch();
        if (!isSuccessor && leases.isValid(asked.node(), now)) {
            return Decision.refused(Errors.DUPLICATE_BROKER_REGISTRATION);
        }
        List<MetadataRecord> records = new ArrayList<>();
        if (image.nodes().isLive(asked.node())) {
            restarting.add(asked.node());
            // After a full outage the image shows all nodes as running. Removed from the ISR one by one, the first would count as lacking what the
            // others might have committed; fenced together, all of them stay eligible.
            if (!image.nodes().live().stream().allMatch(node -> heard.contains(node) || restarting.contains(node))) {
                return Decision.refused(Errors.NOT_CONTROLLER);
            }
            records.addAll(fenced(image.nodes().live().stream().filter(restarting::contains).toList()));
        }
        asked.storage().incarnations().stream().filter(id -> !id.equals(asked.incarnation())).forEach(predecessors::add);
        ClusterImage stopped = image.with(records);
        records.add(new MetadataRecord.NodeRegistered(asked.node(), image.nodes().lastEpoch() + 1, asked.incarnation(), asked.addresses(), asked.rack(),
                asked.logDirs(), asked.features()));
        RestartedNode restarted = new RestartedNode(image, asked);
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = stopped.partition(topic, index);
                Election election = new Election(stopped.nodes()::isLive, Replication.minIsr(image, topic, state.established()));
                PartitionState next = restarted.apply(election, topic, index, state);
                if (!next.equals(state)) {
                    records.add(new MetadataRecord.PartitionSet(topic.id(), index, next));
                }
            }
        }
        return Decision.done(records);
    }

    /** Returns whether the node's data directory predates its last registration, as after a restore from a backup. */
    public boolean isRestored(Registration asked) {
        return new RestartedNode(image, asked).isRestored();
    }

    /** Handles a leader's request to shrink or expand the ISR. */
    public Decision alter(IsrWish wish) {
        return IsrChange.decide(image, wish);
    }

    private List<MetadataRecord> fenced(List<Integer> gone) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int node : gone) {
            records.add(new MetadataRecord.NodeFenced(node, true));
        }
        records.addAll(settled(id -> !gone.contains(id) && image.nodes().isLive(id)));
        return records;
    }

    private List<MetadataRecord> settled(IntPredicate live) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                PartitionState state = image.partition(topic, partition);
                PartitionState next = new Election(live, Replication.minIsr(image, topic, state.established())).settled(state);
                if (!next.equals(state)) {
                    records.add(new MetadataRecord.PartitionSet(topic.id(), partition, next));
                }
            }
        }
        return records;
    }
}
