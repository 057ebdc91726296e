package io.millrace.broker.replica;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.log.follow.CommitTracker;
import io.millrace.broker.log.follow.RemoteStates;
import io.millrace.broker.metadata.ReplicaRoles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** The real replicas of a node, with a simulation in the place of the threads and sockets of {@link ReplicaManager}. */
public final class SteppedReplicas {

    /** A follower's progress, on its way to the leader. */
    public static final class Fetch {

        private final int follower;
        private final long nodeEpoch;
        private final ReplicateAck.Progress progress;

        private Fetch(int follower, long nodeEpoch, ReplicateAck.Progress progress) {
            this.follower = follower;
            this.nodeEpoch = nodeEpoch;
            this.progress = progress;
        }

        public int follower() {
            return follower;
        }
    }

    /** The leader's records and state, on their way to a follower. */
    public static final class Reply {

        private final ReplicateRequest.Part part;
        private final ByteBuffer records;

        private Reply(ReplicateRequest.Part part, ByteBuffer records) {
            this.part = part;
            this.records = records;
        }

        /** Whether the follower need not hear of it at once. */
        public boolean isIdle(Fetch fetch) {
            return !FollowerCursor.of(fetch.progress, null).isUrgent(part.result()) && part.bytes() == 0;
        }

        /** Returns the offsets that it skips, because the leader has compacted them. */
        public Set<Long> skippedOffsets() {
            Set<Long> skipped = new HashSet<>();
            long next = part.position().offset();
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(records.duplicate()).batches()) {
                LongStream.range(next, batch.nextOffset()).forEach(skipped::add);
                batch.forEach(record -> skipped.remove(record.offset()));
                next = batch.nextOffset();
            }
            return skipped;
        }

        @Override
        public String toString() {
            return part.position() + " " + part.result() + " " + part.bytes() + " bytes";
        }
    }

    private record Connection(int follower, long nodeEpoch) {}

    private final int self;
    private final int maxFetchBytes;
    private final HostedReplicas replicas;
    private final Map<PartitionId, Integer> followed = new HashMap<>();
    private final Map<Connection, FollowerSession> sessions = new HashMap<>();

    public SteppedReplicas(int self, long maxLagMs, int maxFetchBytes, RemoteStates remote, InstantSource clock) {
        this.self = self;
        this.maxFetchBytes = maxFetchBytes;
        this.replicas = new HostedReplicas(self, new Polled(), remote, maxLagMs, clock::millis, clock);
    }

    public ReplicaRoles roles() {
        return replicas;
    }

    public Optional<ReplicaLogInfo> describe(PartitionId partition) {
        return Optional.ofNullable(replicas.describe(List.of(partition)).get(partition));
    }

    /** Returns empty unless this node leads the partition. */
    public Optional<CommitTracker> leader(PartitionId partition) {
        return Optional.ofNullable(replicas.leader(partition));
    }

    public Optional<IsrChangeRequest> proposeIsrChange(PartitionId partition) {
        return Optional.ofNullable(replicas.leader(partition))
                .filter(replicas.activeLeaders()::contains)
                .flatMap(LeaderReplica::proposeIsrChange);
    }

    public void onIsrChangeResponse(IsrChangeRequest request, Errors error) {
        LeaderReplica leader = replicas.leader(new PartitionId(request.topic(), request.index()));
        if (leader != null && leader.leaderEpoch() == request.leaderEpoch()) {
            leader.onIsrChangeResponse(request, error);
        }
    }

    /** Returns empty unless this node follows another one. */
    public Optional<Integer> followedNode(PartitionId partition) {
        return Optional.ofNullable(followed.get(partition));
    }

    /** Whether this follower waits for the remote tier. */
    public boolean isBootstrapping(PartitionId partition) {
        FollowerReplica follower = replicas.follower(partition);
        return follower != null && follower.waitingFor().isPresent();
    }

    public Fetch fetch(PartitionId partition, long nodeEpoch) {
        return new Fetch(self, nodeEpoch, replicas.follower(partition).progress());
    }

    /** Records the follower's progress. Returns false unless this node leads in the follower's leader epoch. */
    public boolean receive(Fetch fetch) {
        LeaderReplica leader = replicas.leader(fetch.progress.partition());
        if (leader == null || leader.leaderEpoch() != fetch.progress.position().leaderEpoch()) {
            return false;
        }
        session(fetch).recordProgress(leader, fetch.progress);
        return true;
    }

    /** Must directly follow a successful {@link #receive}. */
    public Reply read(Fetch fetch) {
        PartitionId partition = fetch.progress.partition();
        FollowerSession.Response response =
                session(fetch).read(partition, replicas.leader(partition), fetch.progress.position(), maxFetchBytes);
        ByteBuffer bytes = inMemory(response.records()).buffer();
        return new Reply(
                new ReplicateRequest.Part(partition, fetch.progress.position(), response.result(), bytes.remaining()),
                bytes);
    }

    private FollowerSession session(Fetch fetch) {
        return sessions.computeIfAbsent(
                new Connection(fetch.follower, fetch.nodeEpoch),
                _ -> new FollowerSession(fetch.follower, fetch.nodeEpoch));
    }

    /** Applies the reply, and requests the disk write that a producer waits for. */
    public void apply(Reply reply) {
        FollowerReplica follower = replicas.follower(reply.part.partition());
        if (follower != null && follower.apply(reply.part, reply.records.duplicate())) {
            follower.log().requestDurable();
        }
    }

    public static MemoryRecords inMemory(Records records) {
        if (!(records instanceof FileRecords slice)) {
            return (MemoryRecords) records;
        }
        try {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.readInto(bytes, 0);
            return MemoryRecords.readableRecords(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The simulation polls for progress and damage. */
    private final class Polled implements HostedReplicas.Workers {

        @Override
        public void startFollowing(FollowerReplica replica, int leader) {
            followed.put(replica.id(), leader);
        }

        @Override
        public void stopFollowing(FollowerReplica replica) {
            followed.remove(replica.id());
        }

        @Override
        public void acknowledge(PartitionId partition) {}

        @Override
        public void onDamage() {}

        @Override
        public void onReplicated() {}
    }
}
