package io.millrace.broker.replica;

import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.peer.PeerThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of replication to one follower: pushes new records of all partitions that it follows on this node.
 * One thread reads acknowledgements and another sends. One request is in flight at a time, and new records accumulate
 * for the next one. Nothing is sent while nothing changes.
 */
final class ReplicaSender {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSender.class);
    private static final int MAX_REQUEST_BYTES = 8 * 1024 * 1024;
    private static final int MAX_PARTITION_BYTES = 1024 * 1024;
    /**
     * The high watermark is sent with the next records. Without records it is sent at this interval; no producer waits
     * for it.
     */
    private static final long UPDATE_INTERVAL_MS = 500;
    /** The throttle is checked again after this time, because it may have been raised or removed. */
    private static final long MAX_THROTTLE_MS = 1_000;

    private record Prepared(ReplicateRequest request, List<Records> records, int bytes) {}

    private final Hello follower;
    private final FollowerSession session;
    private final PeerStream stream;
    private final Function<PartitionId, LeaderReplica> leaders;
    private final ReplicationThrottle throttle;
    private final MoveThrottle moveThrottle;
    private final LeaderReplica.Listener listener = this::onUpdate;
    /** Partitions with a scheduled throttle check. Without this set, each append would start another waiting thread. */
    private final Set<PartitionId> throttled = ConcurrentHashMap.newKeySet();
    /** Partitions with an update that is not urgent. Confined to the sender thread, as are the next two fields. */
    private final Set<PartitionId> pendingUpdates = new HashSet<>();

    private long lastUpdateAt = now();
    private boolean isUpdateDue;
    /** Guarded by {@code this}, as are the following fields. */
    private final Map<PartitionId, FollowerCursor> cursors = new HashMap<>();

    private final Set<PartitionId> ready = new LinkedHashSet<>();
    private final ReplicationLinger linger = new ReplicationLinger();
    private long sentSequence;
    private long ackedSequence;
    private boolean closed;

    /** @param leaders returns null for a partition that this node does not lead */
    ReplicaSender(
            Hello follower,
            PeerStream stream,
            Function<PartitionId, LeaderReplica> leaders,
            ReplicationThrottle throttle,
            MoveThrottle moveThrottle) {
        this.follower = follower;
        this.session = new FollowerSession(follower.node(), follower.nodeEpoch());
        this.stream = stream;
        this.leaders = leaders;
        this.throttle = throttle;
        this.moveThrottle = moveThrottle;
    }

    /** Blocks until the connection closes. */
    void serve() throws InterruptedException {
        try {
            PeerThreads.start("replica sender to node " + follower.node(), this::send);
            PeerThreads.start("replica acks from node " + follower.node(), this::readAcks)
                    .join();
        } finally {
            close();
        }
    }

    private void readAcks() {
        try {
            while (true) {
                onAck(ReplicateAck.read(stream.read()));
            }
        } catch (IOException e) {
            LOG.debug("node {} disconnected from replication: {}", follower.node(), e.toString());
        } catch (RuntimeException e) {
            LOG.error("cannot process an acknowledgement of node {}, closing the connection", follower.node(), e);
        }
    }

    private void onAck(ReplicateAck ack) {
        for (ReplicateAck.Progress progress : ack.progress()) {
            LeaderReplica leader = leaders.apply(progress.partition());
            if (leader != null) {
                recordProgress(leader, progress);
            }
        }
        synchronized (this) {
            ackedSequence = Math.max(ackedSequence, ack.sequence());
            for (ReplicateAck.Progress progress : ack.progress()) {
                if (progress.position().leaderEpoch() == ReplicateAck.NOT_FOLLOWING) {
                    cursors.remove(progress.partition());
                    ready.remove(progress.partition());
                } else {
                    cursors.put(progress.partition(), FollowerCursor.of(progress, cursors.get(progress.partition())));
                    ready.add(progress.partition());
                }
            }
            wakeSender();
        }
    }

    /**
     * Records the follower's progress if its log is a prefix of the leader's, and subscribes to the partition's
     * appends. Must be called again before each send: this node may have become the leader after the follower's last
     * acknowledgement, and the partition would otherwise never be checked again.
     */
    private void recordProgress(LeaderReplica leader, ReplicateAck.Progress progress) {
        FetchPosition position = progress.position();
        if (position.leaderEpoch() != leader.leaderEpoch()) {
            leader.removeListener(listener);
            return;
        }
        leader.addListener(listener);
        if (progress.hasConsumers()) {
            leader.announceHighWatermarks();
        }
        session.recordProgress(leader, progress);
    }

    private synchronized void onUpdate(PartitionId partition, boolean urgent) {
        linger.onUpdate(urgent);
        markReady(partition);
    }

    private synchronized void markReady(PartitionId partition) {
        if (cursors.containsKey(partition)) {
            ready.add(partition);
            wakeSender();
        }
    }

    /** Wakes the sender only if it may send. Otherwise an acknowledgement or its own timeout does that. */
    private synchronized void wakeSender() {
        if (ackedSequence >= sentSequence && linger.remainingMs(now()) == 0) {
            notifyAll();
        }
    }

    private void send() {
        try {
            ReplicateWriter writer = new ReplicateWriter(stream);
            for (Map<PartitionId, FollowerCursor> next = next(); next != null; next = next()) {
                Prepared prepared = prepare(next);
                if (prepared.request.parts().isEmpty()) {
                    continue;
                }
                synchronized (this) {
                    sentSequence = prepared.request.sequence();
                    linger.onSend(prepared.bytes, now());
                }
                try {
                    writer.write(prepared.request, prepared.records, prepared.bytes);
                } catch (IOException | KafkaException e) {
                    findUnreadable(prepared);
                    throw e;
                }
            }
        } catch (IOException e) {
            LOG.debug("replication to node {} stopped: {}", follower.node(), e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("replication to node {} failed, closing the connection", follower.node(), e);
        } finally {
            stream.close();
        }
    }

    /** Keeps a partition whose segment has broken this connection from breaking the next one. */
    private void findUnreadable(Prepared failed) {
        Iterator<Records> records = failed.records.iterator();
        for (ReplicateRequest.Part part : failed.request.parts()) {
            try {
                if (part.bytes() > 0) {
                    UnreadableRecords.check(records.next());
                }
            } catch (KafkaException e) {
                onReadFailure(part.partition(), part.position(), e);
            }
        }
    }

    private void onReadFailure(PartitionId partition, FetchPosition position, KafkaException failure) {
        LeaderReplica leader = leaders.apply(partition);
        // A former leader truncates its log on purpose.
        if (leader != null && leader.leaderEpoch() == position.leaderEpoch()) {
            session.onReadFailure(leader, position.offset(), failure);
        }
    }

    /**
     * Blocks until there is something to send, the previous request is acknowledged and the linger time has passed.
     *
     * @return null once the connection has closed
     */
    private synchronized Map<PartitionId, FollowerCursor> next() throws InterruptedException {
        while (!closed) {
            long lingerMs = linger.remainingMs(now());
            if (lingerMs > 0) {
                wait(lingerMs);
            } else if (ackedSequence < sentSequence) {
                wait();
            } else if (isAnyReady()) {
                return takeReady();
            } else {
                wait(pendingUpdates.isEmpty() ? 0 : UPDATE_INTERVAL_MS);
            }
        }
        return null;
    }

    private Map<PartitionId, FollowerCursor> takeReady() {
        linger.onPrepare();
        Map<PartitionId, FollowerCursor> next = new LinkedHashMap<>();
        for (PartitionId partition : ready) {
            next.put(partition, cursors.get(partition));
        }
        ready.clear();
        return next;
    }

    private boolean isAnyReady() {
        isUpdateDue = !pendingUpdates.isEmpty() && now() - lastUpdateAt >= UPDATE_INTERVAL_MS;
        if (isUpdateDue) {
            pendingUpdates.stream().filter(cursors::containsKey).forEach(ready::add);
            pendingUpdates.clear();
            lastUpdateAt = now();
        }
        return !ready.isEmpty();
    }

    private Prepared prepare(Map<PartitionId, FollowerCursor> partitions) {
        List<ReplicateRequest.Part> parts = new ArrayList<>();
        List<Records> all = new ArrayList<>();
        int bytes = 0;
        for (Iterator<Map.Entry<PartitionId, FollowerCursor>> iterator =
                        partitions.entrySet().iterator();
                iterator.hasNext(); ) {
            Map.Entry<PartitionId, FollowerCursor> entry = iterator.next();
            if (bytes >= MAX_REQUEST_BYTES) {
                // The remaining partitions go first in the next request.
                markReady(entry.getKey());
                continue;
            }
            LeaderReplica leader = leaders.apply(entry.getKey());
            FollowerCursor cursor = entry.getValue();
            FetchPosition position = cursor.position();
            if (leader == null || leader.leaderEpoch() != position.leaderEpoch()) {
                parts.add(new ReplicateRequest.Part(entry.getKey(), position, null, 0));
                continue;
            }
            recordProgress(leader, cursor.progress());
            long delayMs = delayMs(entry.getKey(), leader);
            if (delayMs > 0) {
                if (throttled.add(entry.getKey())) {
                    markReadyAfter(entry.getKey(), Math.min(delayMs, MAX_THROTTLE_MS));
                }
                continue;
            }
            try {
                FollowerSession.Response response =
                        session.read(entry.getKey(), leader, position, maxBytes(entry.getKey()));
                Records records = response.records();
                FetchResult result = response.result();
                boolean hasRecords = records.sizeInBytes() > 0;
                boolean shouldSend = hasRecords || cursor.isUrgent(result) || isUpdateDue && cursor.hasUpdate(result);
                // A partition that is sent is checked again when its acknowledgement arrives.
                if (!shouldSend && !cursor.isSettled(result)) {
                    pendingUpdates.add(entry.getKey());
                }
                if (shouldSend) {
                    markSent(entry.getKey(), result);
                    parts.add(new ReplicateRequest.Part(entry.getKey(), position, result, records.sizeInBytes()));
                    if (hasRecords) {
                        all.add(records);
                        bytes += records.sizeInBytes();
                        throttle.recordSent(entry.getKey(), follower.node(), records.sizeInBytes(), now());
                        moveThrottle.recordSent(
                                entry.getKey(), follower.node(), records.sizeInBytes(), leader.log()::size, now());
                    }
                }
            } catch (KafkaException e) {
                onReadFailure(entry.getKey(), position, e);
                pendingUpdates.add(entry.getKey());
            }
        }
        return new Prepared(new ReplicateRequest(sentSequence + 1, parts), all, bytes);
    }

    private long delayMs(PartitionId partition, LeaderReplica leader) {
        long moveDelayMs = moveThrottle.delayMs(partition, follower.node(), now());
        // Producers already wait for a follower that is about to join the ISR.
        boolean isExempt = moveDelayMs > 0 && leader.countsForHighWatermark(follower.node());
        return Math.max(isExempt ? 0 : moveDelayMs, throttle.delayMs(partition, follower.node(), now()));
    }

    /** A throttled replica gets one second's worth at a time, so that it advances steadily and does not look stalled. */
    private int maxBytes(PartitionId partition) {
        long now = now();
        double rate = Math.min(
                throttle.bytesPerSecond(partition, follower.node(), now),
                moveThrottle.bytesPerSecond(partition, follower.node(), now));
        return (int) Math.clamp(rate, 1, MAX_PARTITION_BYTES);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void markReadyAfter(PartitionId partition, long millis) {
        Thread.ofVirtual().name("throttled replica").start(() -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            throttled.remove(partition);
            markReady(partition);
        });
    }

    private synchronized void markSent(PartitionId partition, FetchResult result) {
        cursors.computeIfPresent(partition, (_, cursor) -> cursor.afterSending(result));
    }

    private void close() {
        List<PartitionId> followed;
        synchronized (this) {
            closed = true;
            followed = List.copyOf(cursors.keySet());
            notifyAll();
        }
        followed.stream()
                .map(leaders)
                .filter(leader -> leader != null)
                .forEach(leader -> leader.removeListener(listener));
    }
}
