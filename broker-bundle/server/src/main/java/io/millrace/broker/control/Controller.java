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
 * Decides for the cluster as long as its node leads the quorum. Has no thread and no clock: who uses it calls it from one thread at a time, commits the
 * records of a decision as one, tells it the image they make by {@link #follow}, and only then asks for the next decision. If it is unknown whether
 * records were committed, this controller must go and a new one start from an image that has all. A decision may also be refused, since another node
 * changed the image first. So nothing here counts on a decision before an image has it.
 *
 * <p>An answer to a heartbeat may leave the node only while the quorum grants that this node leads it: the leases of a next controller begin when it
 * starts, and the last answer of this one must be from before.
 */
public final class Controller {

    private final long firstIndex;
    /** Index of the metadata that fenced a node. Until the node knows that, it may think that it leads what others lead by now. */
    private final Map<Integer, Long> fencedAt = new HashMap<>();
    /** Nodes from which this controller has had a heartbeat. */
    private final Set<Integer> heard = new HashSet<>();
    /** Nodes that have asked to register while the image still shows their former process as running. */
    private final Set<Integer> restarting = new HashSet<>();
    /** Processes that registrations have named as earlier ones. A request of one of them is a late message. */
    private final Set<Uuid> predecessors = new HashSet<>();
    private ClusterImage image;
    private Leases leases;

    /**
     * @param image everything that was committed before
     * @param index of the last record in it
     * @param now   in milliseconds from any beginning, as everywhere here
     */
    public Controller(ClusterImage image, long index, LeaseTimes times, long now) {
        this.image = image;
        this.firstIndex = index;
        this.leases = Leases.granted(times, image.nodes().live(), now);
    }

    /** The records of the last decision are committed, up to that index. */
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

    /** When {@link #onTime} has something to do. */
    public long nextDeadline() {
        return leases.nextEnd();
    }

    /** Fences the nodes that were silent too long. */
    public Decision onTime(long now) {
        // The last decision of the controller before this one may have let a node in.
        leases = leases.withNew(image.nodes().live(), now);
        List<Integer> silent = leases.expired(now);
        return Decision.done(silent.isEmpty() ? List.of() : fenced(silent));
    }

    /** Nobody listens where the node was, so its process is dead for sure: no need to wait for the end of its lease. */
    public Decision gone(int node, long epoch) {
        if (!image.nodes().isLive(node, epoch)) {
            return Decision.done(List.of());
        }
        return Decision.done(fenced(List.of(node)));
    }

    /** Renews the lease. The node has one from the answer on if it is not fenced in the image that the decision's records make. */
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
     * A node comes, fenced, under a new epoch. What it led others lead, and {@link RestartedNode} decides where it may lead again.
     *
     * @return with the error {@code DUPLICATE_BROKER_REGISTRATION} if another process has that id and a lease, {@code UNSUPPORTED_VERSION} if its release
     *         is too old, {@code INVALID_REGISTRATION} if it has been replaced, {@code NOT_CONTROLLER} if it is to ask again
     */
    public Decision register(Registration asked, long now) {
        NodeImage before = image.nodes().node(asked.node()).orElse(null);
        if (before != null && before.incarnation().equals(asked.incarnation())) {
            // It did not hear the answer.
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
        // A folder is used by one process at a time, so who knows the last epoch comes after the one that had it. Anybody else may be a second node of
        // that id, or a message of a process that is no more: while there is a lease, somebody may lead by it.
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

    /** Whether the node's data directory is older than its last registration, as after a restore from a backup. */
    public boolean isRestored(Registration asked) {
        return new RestartedNode(image, asked).isRestored();
    }

    /** A leader asks for another ISR. */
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
