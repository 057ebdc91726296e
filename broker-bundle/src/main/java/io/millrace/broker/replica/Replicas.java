package io.millrace.broker.replica;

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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** The partitions that this node has together with others: those that it leads, and those that it follows. */
public final class Replicas implements ReplicaRoles, AutoCloseable {

    /** How long a replica may be behind before it is not in sync any more. */
    private static final long LAG_LIMIT_MILLIS = 10_000;

    private final int self;
    private final Caller caller;
    private final IsrWishes wishes;
    private final ReplicationThrottle throttle;
    private final Map<PartitionId, Leadership> leaderships = new ConcurrentHashMap<>();
    /** Of whoever tells the roles, as what follows. */
    private final Map<PartitionId, Followed> followed = new HashMap<>();
    private final Map<PartitionId, Following> leaders = new HashMap<>();
    private final Map<TopicPartition, PartitionId> ids = new HashMap<>();
    private final Map<PartitionId, Long> highWatermarks = new HashMap<>();
    private final Map<Integer, Following> byLeader = new ConcurrentHashMap<>();

    /** Connects to nodes that this one follows. */
    @FunctionalInterface
    public interface Caller {

        /** The connection ends when nothing is heard of the node any more. */
        PeerStream call(int node) throws IOException;
    }

    public Replicas(int self, Images images, Caller caller) {
        this.self = self;
        this.caller = caller;
        this.throttle = new ReplicationThrottle(self, images::image);
        this.wishes = new IsrWishes(self, images, leaderships::values);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void lead(PartitionLog log, ClusterImage image, TopicImage topic) {
        PartitionId id = id(log, topic);
        Assigned assigned = Assigned.of(image, topic, id.index());
        Leadership before = leaderships.get(id);
        if (before != null && before.epoch() == assigned.state().leaderEpoch()) {
            before.follow(assigned);
            return;
        }
        endLeadership(id);
        unfollow(id);
        leaderships.put(id, Leadership.begin(self, id, assigned, log, highWatermarks.getOrDefault(id, 0L), LAG_LIMIT_MILLIS, Replicas::now));
    }

    @Override
    public void follow(PartitionLog log, ClusterImage image, TopicImage topic) {
        PartitionId id = id(log, topic);
        PartitionState state = image.partition(topic, id.index());
        endLeadership(id);
        Followed before = followed.get(id);
        if (before != null && before.leaderEpoch() == state.leaderEpoch() && state.hasLeader()) {
            return;
        }
        unfollow(id);
        if (!log.isOnline()) {
            // Its leader hears nothing of it, and so does without it.
            return;
        }
        long highWatermark = highWatermarks.getOrDefault(id, log.startOffset());
        log.follow(highWatermark);
        if (state.hasLeader()) {
            Followed next = new Followed(id, log, state.leaderEpoch(), highWatermark);
            Following leader = byLeader.computeIfAbsent(state.leader(), node -> new Following(node, caller));
            followed.put(id, next);
            leaders.put(id, leader);
            leader.add(next);
        }
    }

    @Override
    public void leave(TopicPartition partition) {
        PartitionId id = ids.remove(partition);
        if (id != null) {
            endLeadership(id);
            unfollow(id);
            highWatermarks.remove(id);
        }
    }

    @Override
    public CompletableFuture<Errors> deleted(PartitionLog log, long offset) {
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

    /** Sends another node the records that it follows here, until the connection ends. */
    public void feed(Hello follower, PeerStream stream) throws IOException {
        new Feed(follower, stream, leaderships::get, throttle).serve();
    }

    @Override
    public void close() {
        wishes.close();
        byLeader.values().forEach(Following::close);
    }
}
