package io.millrace.broker.replica;

import io.millrace.broker.peer.FrameBuffer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.peer.PeerThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of replication from one leader, for all partitions that it leads. One thread applies and
 * acknowledges what the leader sends. Another acknowledges later progress, such as records that have reached stable
 * storage. Thread-safe.
 */
final class ReplicaReceiver implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReceiver.class);
    private static final long RETRY_BACKOFF_MS = 50;
    private static final long ERROR_BACKOFF_MS = 1_000;

    private final int leader;
    private final ReplicaManager.Dialer dialer;
    /** The errors of the partitions that failed to apply the last request. */
    private final Map<PartitionId, String> errors = new ConcurrentHashMap<>();
    /** Why the last connection ended; null from the first request of the next one on. */
    private volatile String connectionError;
    /** Held while an acknowledgement is built and written, so that an older one cannot overtake a newer one. */
    private final Object ackLock = new Object();
    /** The receiver thread while it applies a request. It acknowledges afterwards, so it wakes no other thread. */
    private volatile Thread applying;
    /** Guarded by {@code this}, as are the following fields. */
    private final Map<PartitionId, FollowerReplica> replicas = new HashMap<>();

    private final Map<PartitionId, Runnable> listeners = new HashMap<>();
    private final Set<PartitionId> pendingAcks = new LinkedHashSet<>();
    private long appliedSequence;
    private long ackedSequence;
    private PeerStream stream;
    private boolean closed;
    private final CountDownLatch closing = new CountDownLatch(1);

    ReplicaReceiver(int leader, ReplicaManager.Dialer dialer) {
        this.leader = leader;
        this.dialer = dialer;
        PeerThreads.start("replica receiver from node " + leader, this::receive);
        PeerThreads.start("replica acks to node " + leader, this::sendAcks);
    }

    synchronized void add(FollowerReplica partition) {
        replicas.put(partition.id(), partition);
        Runnable listener = () -> scheduleAck(partition.id());
        Runnable previous = listeners.put(partition.id(), listener);
        if (previous != null) {
            partition.log().removeListener(previous);
        }
        partition.log().addListener(listener);
        scheduleAck(partition.id());
    }

    /** Returns once nothing more is being applied to the partition. */
    void remove(FollowerReplica partition) {
        synchronized (this) {
            replicas.remove(partition.id(), partition);
            partition.log().removeListener(listeners.remove(partition.id()));
            scheduleAck(partition.id());
        }
        synchronized (partition) {
            errors.remove(partition.id());
        }
    }

    /** Returns empty if the last attempt to copy the partition worked. */
    Optional<String> lastError(PartitionId partition) {
        return Optional.ofNullable(errors.getOrDefault(partition, connectionError))
                .or(() -> Optional.ofNullable(find(partition)).flatMap(FollowerReplica::waitingFor));
    }

    synchronized boolean isEmpty() {
        return replicas.isEmpty();
    }

    synchronized void scheduleAck(PartitionId partition) {
        if (pendingAcks.add(partition) && Thread.currentThread() != applying) {
            notifyAll();
        }
    }

    private void receive() {
        FrameBuffer buffer = new FrameBuffer();
        while (!isClosed()) {
            try (PeerStream connected = connect()) {
                while (true) {
                    ByteBuffer request = connected.read(buffer);
                    applying = Thread.currentThread();
                    try {
                        apply(request);
                    } finally {
                        applying = null;
                    }
                    if (connectionError != null) {
                        connectionError = null;
                    }
                    acknowledge();
                }
            } catch (IOException e) {
                connectionError = "the connection to the leader failed: " + e;
                LOG.debug("replication from leader {} disconnected: {}", leader, e.toString());
                pause();
            } catch (RuntimeException e) {
                connectionError = e.toString();
                LOG.error("replication from leader {} failed, reconnecting", leader, e);
                pause();
            }
        }
    }

    private PeerStream connect() throws IOException {
        PeerStream connected = dialer.connect(leader);
        synchronized (this) {
            stream = connected;
            appliedSequence = 0;
            ackedSequence = 0;
            pendingAcks.addAll(replicas.keySet());
            notifyAll();
        }
        return connected;
    }

    private void pause() {
        synchronized (this) {
            stream = null;
        }
        try {
            closing.await(RETRY_BACKOFF_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void apply(ByteBuffer message) {
        ReplicateRequest request = ReplicateRequest.read(message);
        List<FollowerReplica> awaited = new ArrayList<>();
        List<PartitionId> done = new ArrayList<>();
        List<PartitionId> notLed = new ArrayList<>();
        List<PartitionId> failed = new ArrayList<>();
        for (ReplicateRequest.Part part : request.parts()) {
            ByteBuffer records = message.slice(message.position(), part.bytes());
            message.position(message.position() + part.bytes());
            FollowerReplica partition = find(part.partition());
            if (partition == null) {
                continue;
            }
            if (part.result() == null) {
                // One of the two nodes does not know the current leader epoch yet.
                notLed.add(part.partition());
                continue;
            }
            try {
                if (apply(partition, part, records)) {
                    awaited.add(partition);
                }
                // The leader would repeat its result for each acknowledgement.
                if (partition.waitingFor().isEmpty()) {
                    done.add(part.partition());
                }
                errors.remove(part.partition());
            } catch (KafkaException e) {
                if (errors.put(part.partition(), String.valueOf(e.getMessage())) == null) {
                    LOG.warn(
                            "{}: cannot replicate from leader {}, will retry: {}",
                            partition.log().topicPartition(),
                            leader,
                            e.getMessage());
                }
                failed.add(part.partition());
            }
        }
        scheduleAcksAfter(notLed, RETRY_BACKOFF_MS);
        scheduleAcksAfter(failed, ERROR_BACKOFF_MS);
        // One disk write covers all of them.
        awaited.forEach(partition -> partition.log().requestDurable());
        synchronized (this) {
            appliedSequence = request.sequence();
            pendingAcks.addAll(done);
        }
    }

    private boolean apply(FollowerReplica partition, ReplicateRequest.Part part, ByteBuffer records) {
        synchronized (partition) {
            // This node may have become the leader meanwhile.
            return find(part.partition()) == partition && partition.apply(part, records);
        }
    }

    private synchronized FollowerReplica find(PartitionId partition) {
        return replicas.get(partition);
    }

    /** Uses one thread for all, because a leader change can affect thousands of partitions. */
    private void scheduleAcksAfter(List<PartitionId> partitions, long millis) {
        if (partitions.isEmpty()) {
            return;
        }
        Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(millis);
                synchronized (this) {
                    pendingAcks.addAll(partitions);
                    notifyAll();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void sendAcks() {
        try {
            while (awaitProgress()) {
                acknowledge();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false once this is closed. */
    private synchronized boolean awaitProgress() throws InterruptedException {
        while (!closed && (stream == null || pendingAcks.isEmpty())) {
            wait();
        }
        return !closed;
    }

    private void acknowledge() {
        synchronized (ackLock) {
            PeerStream to;
            long sequence;
            List<PartitionId> partitions;
            synchronized (this) {
                if (stream == null || pendingAcks.isEmpty() && appliedSequence == ackedSequence) {
                    return;
                }
                to = stream;
                sequence = appliedSequence;
                partitions = List.copyOf(pendingAcks);
                pendingAcks.clear();
            }
            send(to, sequence, partitions);
        }
    }

    private void send(PeerStream to, long sequence, List<PartitionId> partitions) {
        List<ReplicateAck.Progress> progress = new ArrayList<>();
        for (PartitionId partition : partitions) {
            FollowerReplica replica = find(partition);
            progress.add(
                    replica == null
                            ? new ReplicateAck.Progress(
                                    partition, new FetchPosition(ReplicateAck.NOT_FOLLOWING, 0, 0), 0, 0)
                            : replica.progress());
        }
        try {
            to.write(new ReplicateAck(sequence, progress).bytes());
            synchronized (this) {
                if (stream == to) {
                    ackedSequence = sequence;
                }
            }
        } catch (IOException _) {
            // The receiver thread reconnects, and then all partitions are acknowledged again.
            to.close();
            synchronized (this) {
                if (stream == to) {
                    stream = null;
                }
            }
        }
    }

    @Override
    public void close() {
        PeerStream open;
        synchronized (this) {
            closed = true;
            open = stream;
            notifyAll();
        }
        closing.countDown();
        if (open != null) {
            open.close();
        }
    }
}
