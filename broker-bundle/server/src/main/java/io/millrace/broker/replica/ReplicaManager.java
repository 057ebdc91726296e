package io.millrace.broker.replica;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.log.follow.RemoteStates;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.ReplicaRoles;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the threads and connections of this node's {@link HostedReplicas} in a cluster. Together they are the
 * counterpart of Kafka's ReplicaManager.
 */
public final class ReplicaManager implements AutoCloseable {

    /** Kafka's {@code replica.lag.time.max.ms}. */
    private static final long MAX_LAG_MS = 10_000;

    private final Dialer dialer;
    private final HostedReplicas replicas;
    private final IsrUpdater isrUpdater;
    private final ReplicationThrottle throttle;
    private final MoveThrottle moveThrottle;
    private final ReplicaRepair repair;
    private final Scrubber scrubber;
    private final Map<PartitionId, ReplicaReceiver> receivers = new ConcurrentHashMap<>();
    private final Map<Integer, ReplicaReceiver> receiversByLeader = new ConcurrentHashMap<>();

    /** Connects to the leaders that this node follows. */
    @FunctionalInterface
    public interface Dialer {

        /** The connection closes when the node stops responding. */
        PeerStream connect(int node) throws IOException;
    }

    /**
     * @param isAnyDiskFull while true, idle partitions are checked too, because their leadership may have to move
     * @param scrubBytesPerSecond the rate of background CRC checks; 0 disables them
     * @param moveBytesPerSecond the rate of the copies that the balancer starts
     */
    public ReplicaManager(
            int self,
            Images images,
            Dialer dialer,
            RemoteStates remote,
            BooleanSupplier isAnyDiskFull,
            LongSupplier scrubBytesPerSecond,
            LongSupplier moveBytesPerSecond) {
        this.dialer = dialer;
        this.replicas = new HostedReplicas(
                self, new Threads(), remote, MAX_LAG_MS, ReplicaManager::now, InstantSource.system());
        this.throttle = new ReplicationThrottle(self, images::image);
        this.moveThrottle = new MoveThrottle(self, images::image, moveBytesPerSecond);
        this.isrUpdater = new IsrUpdater(
                self, images, () -> isAnyDiskFull.getAsBoolean() ? replicas.leaders() : replicas.activeLeaders());
        this.repair = new ReplicaRepair(self, images, replicas.logs());
        this.scrubber = new Scrubber(replicas::replicatedLogs, scrubBytesPerSecond);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    public ReplicaRoles roles() {
        return replicas;
    }

    /** @see HostedReplicas#markRestored */
    public void markRestored(Set<TopicPartition> partitions) {
        replicas.markRestored(partitions);
    }

    /** Describes this node's logs of those partitions that it knows to have no leader. */
    public Map<PartitionId, ReplicaLogInfo> describe(List<PartitionId> partitions) {
        return replicas.describe(partitions);
    }

    /** Returns why this node cannot copy the partition from its leader; empty if the last attempt worked. */
    public Optional<String> receiveError(PartitionId partition) {
        return Optional.ofNullable(receivers.get(partition)).flatMap(receiver -> receiver.lastError(partition));
    }

    /** Returns why this node cannot read the partition for a follower; empty if the last attempt worked. */
    public Optional<String> sendError(PartitionId partition, int follower) {
        return Optional.ofNullable(replicas.leader(partition)).flatMap(leader -> leader.readError(follower));
    }

    /** Replicates to a follower until the connection closes. */
    public void replicateTo(Hello follower, PeerStream stream) throws InterruptedException {
        new ReplicaSender(follower, stream, replicas::leader, throttle, moveThrottle).serve();
    }

    @Override
    public void close() {
        isrUpdater.close();
        repair.close();
        scrubber.close();
        receiversByLeader.values().forEach(ReplicaReceiver::close);
    }

    private final class Threads implements HostedReplicas.Workers {

        @Override
        public void startFollowing(FollowerReplica replica, int leader) {
            ReplicaReceiver receiver =
                    receiversByLeader.computeIfAbsent(leader, node -> new ReplicaReceiver(node, dialer));
            receivers.put(replica.id(), receiver);
            receiver.add(replica);
        }

        @Override
        public void stopFollowing(FollowerReplica replica) {
            receivers.remove(replica.id()).remove(replica);
        }

        @Override
        public void acknowledge(PartitionId partition) {
            ReplicaReceiver receiver = receivers.get(partition);
            if (receiver != null) {
                receiver.scheduleAck(partition);
            }
        }

        @Override
        public void onDamage() {
            repair.wake();
        }

        @Override
        public void onReplicated() {
            scrubber.start();
        }
    }
}
