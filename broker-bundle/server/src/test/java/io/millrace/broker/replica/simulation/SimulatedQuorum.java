package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.Encoded;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * The metadata log as one ordered list. The quorum's leader appends to it and learns of the commit late or never; in
 * that case the records may or may not be committed. Raft itself is not simulated.
 */
final class SimulatedQuorum {

    private static final int NO_LEADER = -1;
    private static final long ELECTION_MS = 500;

    private record Append(List<MetadataRecord> records, SimulatedController by, IntConsumer committed) {}

    private final SimulatedCluster cluster;
    private final List<ClusterImage> images = new ArrayList<>(List.of(ClusterImage.EMPTY));
    private final Set<List<Integer>> handedOver = new HashSet<>();
    private int term;
    private int leader = NO_LEADER;
    private NodeProcess leaderProcess;
    private long lostAt;
    private Append pending;

    SimulatedQuorum(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    int index() {
        return images.size() - 1;
    }

    ClusterImage latest() {
        return images.getLast();
    }

    ClusterImage image(int index) {
        return images.get(index);
    }

    int leader() {
        return leader;
    }

    /** The quorum's leader holds a lease, and no other leader is elected before it expires. */
    boolean isLedBy(SimulatedController controller) {
        return controller.term == term;
    }

    /** Periodically checks whether the leader has a majority. */
    void check() {
        long now = cluster.scheduler.now();
        if (hasLeader()) {
            lostAt = now;
        } else if (now - lostAt >= ELECTION_MS) {
            elect();
        }
        cluster.scheduler.schedule(100, this::check);
    }

    /** Elects a leader, possibly the same node. The previous leader's pending append is committed first, or never. */
    void elect() {
        Append last = pending;
        pending = null;
        if (last != null && cluster.random.nextBoolean()) {
            apply(last.records);
        }
        term++;
        leader = NO_LEADER;
        List<Machine> candidates = cluster.machines.stream()
                .filter(machine -> machine.isResponsive() && hasMajority(machine.id))
                .toList();
        if (!candidates.isEmpty()) {
            Machine next = candidates.get(cluster.random.nextInt(candidates.size()));
            leader = next.id;
            leaderProcess = next.process;
            lostAt = cluster.scheduler.now();
            cluster.trace(leader, "leads the quorum in term %d", term);
            next.process.becomeController(new SimulatedController(next.process, term));
        }
    }

    private boolean hasLeader() {
        return leader != NO_LEADER && cluster.machines.get(leader).process == leaderProcess && hasMajority(leader);
    }

    private boolean hasMajority(int node) {
        int reachable = 0;
        for (Machine other : cluster.machines) {
            if (other.isResponsive()
                    && cluster.network.reaches(node, other.id)
                    && cluster.network.reaches(other.id, node)) {
                reachable++;
            }
        }
        return cluster.machines.get(node).isResponsive() && 2 * reachable > cluster.machines.size();
    }

    void append(List<MetadataRecord> records, SimulatedController by, IntConsumer committed) {
        if (isLedBy(by)) {
            pending = new Append(records, by, committed);
            commitSoon(pending);
        }
    }

    private void commitSoon(Append append) {
        cluster.scheduler.schedule(1 + cluster.random.nextInt(5), () -> commit(append));
    }

    private void commit(Append append) {
        if (append != pending) {
            return;
        }
        if (!hasLeader()) {
            commitSoon(append);
            return;
        }
        pending = null;
        apply(append.records);
        int index = index();
        if (cluster.random.nextInt(200) > 0 || cluster.isQuiet()) {
            append.by.process.schedule(cluster.random.nextInt(3), () -> append.committed.accept(index));
        }
    }

    /**
     * Whether a reassignment or a preferred leader election ended that leader epoch while its node had a lease. As in
     * Kafka, the node serves until it learns of that, and may return a stale end offset. It cannot commit without its
     * successor.
     */
    boolean wasHandedOver(int partition, int leaderEpoch) {
        return handedOver.contains(List.of(partition, leaderEpoch));
    }

    private void recordHandovers(ClusterImage before, TopicImage topic) {
        for (int partition = 0; partition < topic.partitions(); partition++) {
            PartitionState state = before.partition(topic, partition);
            if (state.leaderEpoch() != latest().partition(topic, partition).leaderEpoch()
                    && latest().nodes().isLive(state.leader())) {
                handedOver.add(List.of(partition, state.leaderEpoch()));
            }
        }
    }

    private void apply(List<MetadataRecord> records) {
        ClusterImage before = latest();
        images.add(before.with(records.stream().map(Encoded::copy).toList()));
        before.topics().forEach(topic -> recordHandovers(before, topic));
        cluster.traceAll("metadata %d: %s", index(), records);
        cluster.touchAll();
        int index = index();
        for (Machine machine : cluster.machines) {
            if (leader != NO_LEADER && cluster.network.reaches(leader, machine.id)) {
                cluster.scheduler.schedule(
                        1 + cluster.random.nextInt(4), () -> machine.run(process -> process.apply(index)));
            }
        }
    }
}
