package io.millrace.broker.replica;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.RemoteStates;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.ReplicaRoles;
import io.millrace.broker.metadata.TopicImage;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of each replica on this node, and the transitions between leader and follower. Has no threads:
 * {@link ReplicaManager} and the simulation move the records.
 */
final class HostedReplicas implements ReplicaRoles {

    private static final Logger LOG = LoggerFactory.getLogger(HostedReplicas.class);

    /** Port: the background work that the replicas need. No method blocks for long. */
    interface Workers {

        void startFollowing(FollowerReplica replica, int leader);

        /** Returns once nothing more is being applied to the replica. */
        void stopFollowing(FollowerReplica replica);

        /** Sends the replica's progress to its leader soon. May be called by any thread. */
        void acknowledge(PartitionId partition);

        /** A damaged log may have to leave the ISR. May be called by any thread. */
        void onDamage();

        /** A log has replicas on other nodes. */
        void onReplicated();
    }

    private final int self;
    private final Workers workers;
    private final RemoteStates remote;
    private final long maxLagMs;
    private final LongSupplier monotonicMillis;
    private final InstantSource clock;
    private final Map<PartitionId, LeaderReplica> leaderReplicas = new ConcurrentHashMap<>();
    private final Set<LeaderReplica> activeLeaders = ConcurrentHashMap.newKeySet();
    private final Map<PartitionId, PartitionLog> logs = new ConcurrentHashMap<>();
    /** The logs that have replicas on other nodes. */
    private final Map<PartitionId, PartitionLog> replicated = new ConcurrentHashMap<>();
    /** The logs of partitions without a leader. */
    private final Map<PartitionId, Supplier<ReplicaLogInfo>> offline = new ConcurrentHashMap<>();

    private final Map<PartitionId, FollowerReplica> followerReplicas = new ConcurrentHashMap<>();
    /** Confined to the thread that assigns roles, as are the following fields. */
    private final Map<TopicPartition, PartitionId> ids = new HashMap<>();

    private final Map<PartitionId, Long> highWatermarks = new HashMap<>();
    /**
     * The leader from which a log that is not yet in sync has all its records. That one keeps their tombstones; another
     * may have removed them before the copy began, or before it learned that this replica is out of sync.
     */
    private final Map<PartitionId, Integer> copiedFrom = new HashMap<>();
    /** The logs that this process found older than they had been, until they are in sync. */
    private final Set<TopicPartition> restored = ConcurrentHashMap.newKeySet();

    /** @param maxLagMs how long a follower may lag before an ISR shrink removes it */
    HostedReplicas(
            int self,
            Workers workers,
            RemoteStates remote,
            long maxLagMs,
            LongSupplier monotonicMillis,
            InstantSource clock) {
        this.self = self;
        this.workers = workers;
        this.remote = remote;
        this.maxLagMs = maxLagMs;
        this.monotonicMillis = monotonicMillis;
        this.clock = clock;
    }

    /** Must be called before the first assignment, with the logs that were restored from a copy or have lost records. */
    void markRestored(Set<TopicPartition> partitions) {
        restored.addAll(partitions);
    }

    /** Returns null unless this node leads the partition. */
    LeaderReplica leader(PartitionId partition) {
        return leaderReplicas.get(partition);
    }

    /** Returns null unless this node follows a leader of the partition. */
    FollowerReplica follower(PartitionId partition) {
        return followerReplicas.get(partition);
    }

    Collection<LeaderReplica> leaders() {
        return leaderReplicas.values();
    }

    /** Returns a live view of the leaders whose ISR may need a change, or whose log is offline. An idle one is not in it. */
    Collection<LeaderReplica> activeLeaders() {
        return activeLeaders;
    }

    /** Returns a live view. */
    Collection<PartitionLog> logs() {
        return logs.values();
    }

    List<PartitionLog> replicatedLogs() {
        return List.copyOf(replicated.values());
    }

    @Override
    public void becomeLeader(PartitionLog log, ClusterImage image, TopicImage topic) {
        PartitionId id = id(log, topic);
        PartitionAssignment assigned = PartitionAssignment.of(image, topic, id.index());
        applyAssignment(id, log, image, assigned.state());
        LeaderReplica previous = leaderReplicas.get(id);
        if (previous != null && previous.leaderEpoch() == assigned.state().leaderEpoch()) {
            previous.update(assigned);
            return;
        }
        endLeadership(id);
        stopFollowing(id);
        leaderReplicas.put(
                id,
                LeaderReplica.begin(
                        self, id, assigned, log, highWatermark(id, log), maxLagMs, monotonicMillis, activeLeaders));
    }

    @Override
    public void becomeFollower(PartitionLog log, ClusterImage image, TopicImage topic) {
        PartitionId id = id(log, topic);
        PartitionState state = image.partition(topic, id.index());
        applyAssignment(id, log, image, state);
        endLeadership(id);
        FollowerReplica previous = followerReplicas.get(id);
        if (previous != null && previous.leaderEpoch() == state.leaderEpoch() && state.hasLeader()) {
            if (state.isr().contains(self)) {
                previous.setMayMissTombstones(false);
            }
            return;
        }
        stopFollowing(id);
        if (!log.isOnline()) {
            // The leader gets no fetches from this replica and removes it from the ISR.
            return;
        }
        log.follow(highWatermark(id, log));
        if (!state.hasLeader()) {
            long known = highWatermark(id, log);
            // Only what is on stable storage may win an election.
            log.requestDurable();
            offline.put(
                    id,
                    () -> log.isOnline() && log.storedOffset() == log.endOffset()
                            ? LogDescription.of(log, state.leaderEpoch(), known)
                            : null);
        } else if (state.presumedComplete().contains(self) || truncateDamage(log)) {
            Bootstrap bootstrap = new Bootstrap(id, state.leaderEpoch(), remote, () -> workers.acknowledge(id));
            FollowerReplica next = new FollowerReplica(id, log, state.leaderEpoch(), highWatermark(id, log), bootstrap);
            if (!state.isr().contains(self)) {
                next.setMayMissTombstones(mayMissTombstones(id, log, state.leader()));
            }
            followerReplicas.put(id, next);
            workers.startFollowing(next, state.leader());
        }
    }

    /** Applies the part of an assignment that is the same for leaders and followers. */
    private void applyAssignment(PartitionId id, PartitionLog log, ClusterImage image, PartitionState state) {
        offline.remove(id);
        if (!log.isOnline()) {
            return;
        }
        if (logs.put(id, log) != log) {
            log.replica().onDamage(workers::onDamage);
        }
        if (state.replicas().size() > 1) {
            replicated.put(id, log);
            workers.onReplicated();
        } else {
            replicated.remove(id);
        }
        // The replacement for an unregistered node copies the log from the start, so it needs no tombstones.
        log.replica()
                .retainTombstones(state.replicas().stream()
                        .anyMatch(node -> !state.isr().contains(node)
                                && image.nodes().node(node).isPresent()));
        if (state.isr().contains(self)) {
            copiedFrom.remove(id);
            restored.remove(log.topicPartition());
            log.replica().repaired();
        }
        if (ReplicaRepair.isDamaged(log) && state.presumedComplete().contains(self)) {
            workers.onDamage();
        }
    }

    private long highWatermark(PartitionId id, PartitionLog log) {
        if (!log.isOnline()) {
            return 0;
        }
        Long known = highWatermarks.get(id);
        return Math.clamp(
                known != null ? known : log.replica().checkpointedHighWatermark(), log.startOffset(), log.endOffset());
    }

    /**
     * Must run before the first acknowledgement to a new leader, which never lowers a follower's progress.
     *
     * @return false if the log cannot follow now
     */
    private boolean truncateDamage(PartitionLog log) {
        try {
            if (ReplicaRepair.isDamaged(log)) {
                log.replica().truncateDamage();
            }
            if (log.config().tiered() && log.replica().lacksState()) {
                // After a repair, or a crash while it was emptied. From offset 0 it restarts with the state.
                log.truncateTo(0);
            }
            return true;
        } catch (KafkaException e) {
            LOG.error(
                    "{}: cannot start the repair of this replica, will retry: {}",
                    log.topicPartition(),
                    e.getMessage());
            workers.onDamage();
            return false;
        }
    }

    /** Called when a replica that is out of sync starts to follow that leader. */
    private boolean mayMissTombstones(PartitionId id, PartitionLog log, int leader) {
        if (log.endOffset() == log.startOffset()) {
            copiedFrom.put(id, leader);
        }
        if (Objects.equals(copiedFrom.get(id), leader)) {
            return false;
        }
        copiedFrom.remove(id);
        if (restored.contains(log.topicPartition())) {
            // The topic's settings may have been different since, so neither they nor the log's age prove anything.
            return true;
        }
        if (!log.replica().isOrWasCompacted()) {
            return false;
        }
        try {
            long newest = log.maxTimestamp().map(found -> found.timestamp).orElse(0L);
            return MissedTombstones.mayHaveExpired(newest, log.config(), clock.millis());
        } catch (KafkaException _) {
            return true;
        }
    }

    /** Describes this node's logs of those partitions that it knows to have no leader. */
    Map<PartitionId, ReplicaLogInfo> describe(List<PartitionId> partitions) {
        Map<PartitionId, ReplicaLogInfo> described = new HashMap<>();
        for (PartitionId partition : partitions) {
            ReplicaLogInfo log = offline.getOrDefault(partition, () -> null).get();
            if (log != null) {
                described.put(partition, log);
            }
        }
        return described;
    }

    @Override
    public void stopReplica(TopicPartition partition) {
        PartitionId id = ids.remove(partition);
        restored.remove(partition);
        if (id != null) {
            endLeadership(id);
            stopFollowing(id);
            highWatermarks.remove(id);
            logs.remove(id);
            replicated.remove(id);
            offline.remove(id);
            copiedFrom.remove(id);
        }
    }

    @Override
    public CompletableFuture<Errors> onRecordsDeleted(PartitionLog log, long offset) {
        LeaderReplica leader = leaderReplicas.get(
                new PartitionId(log.topicId(), log.topicPartition().partition()));
        return leader == null
                ? CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER)
                : leader.deleted(offset);
    }

    @Override
    public boolean serveConsumers(PartitionLog log, int leaderEpoch) {
        PartitionId id = new PartitionId(log.topicId(), log.topicPartition().partition());
        FollowerReplica follower = followerReplicas.get(id);
        if (follower == null || follower.leaderEpoch() != leaderEpoch) {
            return false;
        }
        if (follower.markHasConsumers()) {
            workers.acknowledge(id);
        }
        return follower.isReadable();
    }

    @Override
    public boolean followerRetains(PartitionLog log, int follower, long offset) {
        LeaderReplica leader = leaderReplicas.get(
                new PartitionId(log.topicId(), log.topicPartition().partition()));
        return leader != null && leader.followerLogStartOffset(follower) <= offset;
    }

    private PartitionId id(PartitionLog log, TopicImage topic) {
        return ids.computeIfAbsent(
                log.topicPartition(), partition -> new PartitionId(topic.id(), partition.partition()));
    }

    private void endLeadership(PartitionId id) {
        LeaderReplica previous = leaderReplicas.remove(id);
        if (previous != null) {
            highWatermarks.put(id, previous.end());
        }
    }

    private void stopFollowing(PartitionId id) {
        FollowerReplica previous = followerReplicas.remove(id);
        if (previous != null) {
            workers.stopFollowing(previous);
            highWatermarks.put(id, previous.highWatermark());
        }
    }
}
