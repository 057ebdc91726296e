package io.millrace.broker.replica;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.ReplicaRoles;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages this node's replicas in a cluster, as leader or follower. The counterpart of Kafka's ReplicaManager. */
public final class Replicas implements ReplicaRoles, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);
    /** How long a follower may lag before an ISR shrink removes it; Kafka's {@code replica.lag.time.max.ms}. */
    private static final long LAG_LIMIT_MILLIS = 10_000;

    private final int self;
    private final Caller caller;
    private final IsrWishes wishes;
    private final ReplicationThrottle throttle;
    private final Map<PartitionId, Leadership> leaderships = new ConcurrentHashMap<>();
    private final ReplicaRepair repair;
    private final Scrubber scrubber;
    private final Map<PartitionId, PartitionLog> logs = new ConcurrentHashMap<>();
    /** The logs that have replicas on other nodes. */
    private final Map<PartitionId, PartitionLog> replicated = new ConcurrentHashMap<>();
    /** The logs of partitions without a leader. */
    private final Map<PartitionId, Supplier<ReplicaLogInfo>> offline = new ConcurrentHashMap<>();
    /** Confined to the thread that assigns roles, as are the following fields. */
    private final Map<PartitionId, Followed> followed = new HashMap<>();
    private final Map<PartitionId, Following> leaders = new HashMap<>();
    private final Map<TopicPartition, PartitionId> ids = new HashMap<>();
    private final Map<PartitionId, Long> highWatermarks = new HashMap<>();
    /** Logs that this process has found in sync, or has truncated for a repair. */
    private final Set<PartitionId> current = new HashSet<>();
    private final Map<Integer, Following> byLeader = new ConcurrentHashMap<>();

    /** Connects to the leaders that this node follows. */
    @FunctionalInterface
    public interface Caller {

        /** The connection closes when the node stops responding. */
        PeerStream call(int node) throws IOException;
    }

    /** @param scrubBytesPerSecond the rate of background CRC checks; 0 disables them */
    public Replicas(int self, Images images, Caller caller, LongSupplier scrubBytesPerSecond) {
        this.self = self;
        this.caller = caller;
        this.throttle = new ReplicationThrottle(self, images::image);
        this.wishes = new IsrWishes(self, images, leaderships::values);
        this.repair = new ReplicaRepair(self, images, logs.values());
        this.scrubber = new Scrubber(() -> List.copyOf(replicated.values()), scrubBytesPerSecond);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void becomeLeader(PartitionLog log, ClusterImage image, TopicImage topic) {
        PartitionId id = id(log, topic);
        Assigned assigned = Assigned.of(image, topic, id.index());
        assigned(id, log, image, assigned.state());
        Leadership before = leaderships.get(id);
        if (before != null && before.epoch() == assigned.state().leaderEpoch()) {
            before.follow(assigned);
            return;
        }
        endLeadership(id);
        unfollow(id);
        leaderships.put(id, Leadership.begin(self, id, assigned, log, highWatermark(id, log), LAG_LIMIT_MILLIS, Replicas::now));
    }

    @Override
    public void becomeFollower(PartitionLog log, ClusterImage image, TopicImage topic) {
        PartitionId id = id(log, topic);
        PartitionState state = image.partition(topic, id.index());
        assigned(id, log, image, state);
        endLeadership(id);
        Followed before = followed.get(id);
        if (before != null && before.leaderEpoch() == state.leaderEpoch() && state.hasLeader()) {
            if (current.contains(id)) {
                before.mayMissTombstones(false);
            }
            return;
        }
        unfollow(id);
        if (!log.isOnline()) {
            // The leader gets no fetches from this replica and removes it from the ISR.
            return;
        }
        log.follow(highWatermark(id, log));
        if (!state.hasLeader()) {
            long known = highWatermark(id, log);
            // Only what is on stable storage may win an election.
            log.requestDurable();
            offline.put(id, () -> log.isOnline() && log.storedOffset() == log.endOffset() ? LogDescription.of(log, state.leaderEpoch(), known) : null);
        } else if (state.presumedComplete().contains(self) || truncateDamage(id, log)) {
            Followed next = new Followed(id, log, state.leaderEpoch(), highWatermark(id, log));
            next.mayMissTombstones(!current.contains(id) && mayHaveMissedTombstones(log));
            Following leader = byLeader.computeIfAbsent(state.leader(), node -> new Following(node, caller));
            followed.put(id, next);
            leaders.put(id, leader);
            leader.add(next);
        }
    }

    /** Applies the part of an assignment that is the same for leaders and followers. */
    private void assigned(PartitionId id, PartitionLog log, ClusterImage image, PartitionState state) {
        offline.remove(id);
        if (!log.isOnline()) {
            return;
        }
        if (logs.put(id, log) != log) {
            log.replica().onDamage(repair::wake);
        }
        if (state.replicas().size() > 1) {
            replicated.put(id, log);
            scrubber.start();
        } else {
            replicated.remove(id);
        }
        // The replacement for an unregistered node copies the log from the start, so it needs no tombstones.
        log.replica().retainTombstones(state.replicas().stream().anyMatch(node -> !state.isr().contains(node) && image.nodes().node(node).isPresent()));
        if (state.isr().contains(self)) {
            current.add(id);
            log.replica().repaired();
        }
        if (ReplicaRepair.isDamaged(log) && state.presumedComplete().contains(self)) {
            repair.wake();
        }
    }

    private long highWatermark(PartitionId id, PartitionLog log) {
        if (!log.isOnline()) {
            return 0;
        }
        Long known = highWatermarks.get(id);
        return Math.clamp(known != null ? known : log.replica().checkpointedHighWatermark(), log.startOffset(), log.endOffset());
    }

    /**
     * Must run before the first acknowledgement to a new leader, which never lowers a follower's progress.
     *
     * @return false if the log cannot follow now
     */
    private boolean truncateDamage(PartitionId id, PartitionLog log) {
        try {
            if (ReplicaRepair.isDamaged(log)) {
                log.replica().truncateDamage();
                current.add(id);
            }
            return true;
        } catch (KafkaException e) {
            LOG.error("{}: cannot start the repair of this replica, will retry: {}", log.topicPartition(), e.getMessage());
            repair.wake();
            return false;
        }
    }

    private static boolean mayHaveMissedTombstones(PartitionLog log) {
        if (!log.config().compacted() || log.endOffset() == log.startOffset()) {
            return false;
        }
        try {
            long newest = log.maxTimestamp().map(found -> found.timestamp).orElse(0L);
            return MissedTombstones.mayHaveExpired(newest, Long.parseLong(log.config().get("delete.retention.ms")), System.currentTimeMillis());
        } catch (KafkaException _) {
            return true;
        }
    }

    /** Describes this node's logs of those partitions that it knows to have no leader. */
    public Map<PartitionId, ReplicaLogInfo> describe(List<PartitionId> partitions) {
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
        if (id != null) {
            endLeadership(id);
            unfollow(id);
            highWatermarks.remove(id);
            logs.remove(id);
            replicated.remove(id);
            offline.remove(id);
            current.remove(id);
        }
    }

    @Override
    public CompletableFuture<Errors> onRecordsDeleted(PartitionLog log, long offset) {
        Leadership leadership = leaderships.get(new PartitionId(log.topicId(), log.topicPartition().partition()));
        return leadership == null ? CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER) : leadership.deleted(offset);
    }

    private PartitionId id(PartitionLog log, TopicImage topic) {
        return ids.computeIfAbsent(log.topicPartition(), partition -> new PartitionId(topic.id(), partition.partition()));
    }

    private void endLeadership(PartitionId id) {
        Leadership before = leaderships.remove(id);
        if (before != null) {
            highWatermarks.put(id, before.end());
        }
    }

    private void unfollow(PartitionId id) {
        Followed before = followed.remove(id);
        if (before != null) {
            leaders.remove(id).remove(before);
            highWatermarks.put(id, before.highWatermark());
        }
    }

    /** Replicates to a follower until the connection closes. */
    public void feed(Hello follower, PeerStream stream) throws IOException {
        new Feed(follower, stream, leaderships::get, throttle).serve();
    }

    @Override
    public void close() {
        wishes.close();
        repair.close();
        scrubber.close();
        byLeader.values().forEach(Following::close);
    }
}
