package io.millrace.broker.replica;

import io.millrace.broker.peer.FrameBuffer;
import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of replication from one leader, for all partitions that it leads. One thread applies what the
 * leader sends. Another acknowledges progress: after an append, and again when the records are on stable storage.
 * Thread-safe.
 */
final class Following implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Following.class);
    private static final long RETRY_MILLIS = 50;
    private static final long AFTER_TROUBLE_MILLIS = 1_000;

    private final int leader;
    private final Replicas.Caller caller;
    /** Partitions that failed to apply the last request. Confined to the receiver thread. */
    private final Set<PartitionId> troubled = new HashSet<>();
    /** Guarded by {@code this}, as are the following fields. */
    private final Map<PartitionId, Followed> followed = new HashMap<>();
    private final Map<PartitionId, Runnable> listeners = new HashMap<>();
    private final Set<PartitionId> toReport = new LinkedHashSet<>();
    private long taken;
    private long reported;
    private PeerStream stream;
    private boolean closed;
    private final CountDownLatch closing = new CountDownLatch(1);

    Following(int leader, Replicas.Caller caller) {
        this.leader = leader;
        this.caller = caller;
        Thread.ofVirtual().name("replica receiver from node " + leader).start(this::receive);
        Thread.ofVirtual().name("replica acks to node " + leader).start(this::report);
    }

    synchronized void add(Followed partition) {
        followed.put(partition.id(), partition);
        Runnable stored = () -> toReport(partition.id());
        Runnable before = listeners.put(partition.id(), stored);
        if (before != null) {
            partition.log().removeListener(before);
        }
        partition.log().addListener(stored);
        toReport(partition.id());
    }

    /** Returns once nothing more is being applied to the partition. */
    void remove(Followed partition) {
        synchronized (this) {
            followed.remove(partition.id(), partition);
            partition.log().removeListener(listeners.remove(partition.id()));
            toReport(partition.id());
        }
        synchronized (partition) {
            LOG.trace("{}: stopped following", partition.log().topicPartition());
        }
    }

    synchronized boolean isEmpty() {
        return followed.isEmpty();
    }

    private synchronized void toReport(PartitionId partition) {
        if (toReport.add(partition)) {
            notifyAll();
        }
    }

    private void receive() {
        FrameBuffer supplies = new FrameBuffer();
        while (!isClosed()) {
            try (PeerStream connected = connect()) {
                while (true) {
                    take(connected.read(supplies));
                }
            } catch (IOException e) {
                LOG.debug("replication from leader {} disconnected: {}", leader, e.toString());
                pause();
            } catch (RuntimeException e) {
                LOG.error("replication from leader {} failed, reconnecting", leader, e);
                pause();
            }
        }
    }

    private PeerStream connect() throws IOException {
        PeerStream connected = caller.call(leader);
        synchronized (this) {
            stream = connected;
            taken = 0;
            reported = 0;
            toReport.addAll(followed.keySet());
            notifyAll();
        }
        return connected;
    }

    private void pause() {
        synchronized (this) {
            stream = null;
        }
        try {
            closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void take(ByteBuffer message) {
        Supply supply = Supply.read(message);
        List<Followed> awaited = new ArrayList<>();
        List<PartitionId> done = new ArrayList<>();
        for (Supply.Part part : supply.parts()) {
            ByteBuffer records = message.slice(message.position(), part.bytes());
            message.position(message.position() + part.bytes());
            Followed partition = find(part.partition());
            if (partition == null) {
                continue;
            }
            if (part.answer() == null) {
                // One of the two nodes does not know the current leader epoch yet.
                later(part.partition(), RETRY_MILLIS);
                continue;
            }
            try {
                if (take(partition, part, records)) {
                    awaited.add(partition);
                }
                done.add(part.partition());
                troubled.remove(part.partition());
            } catch (KafkaException e) {
                if (troubled.add(part.partition())) {
                    LOG.warn("{}: cannot replicate from leader {}, will retry: {}", partition.log().topicPartition(), leader, e.getMessage());
                }
                later(part.partition(), AFTER_TROUBLE_MILLIS);
            }
        }
        // One disk write covers all of them.
        awaited.forEach(partition -> partition.log().requestDurable());
        synchronized (this) {
            taken = supply.number();
            toReport.addAll(done);
            notifyAll();
        }
    }

    private boolean take(Followed partition, Supply.Part part, ByteBuffer records) {
        synchronized (partition) {
            // This node may have become the leader meanwhile.
            return find(part.partition()) == partition && partition.take(part, records);
        }
    }

    private synchronized Followed find(PartitionId partition) {
        return followed.get(partition);
    }

    private void later(PartitionId partition, long millis) {
        Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(millis);
                toReport(partition);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void report() {
        try {
            while (true) {
                PeerStream to;
                long supply;
                List<PartitionId> partitions;
                synchronized (this) {
                    while (!closed && (stream == null || toReport.isEmpty() && taken == reported)) {
                        wait();
                    }
                    if (closed) {
                        return;
                    }
                    to = stream;
                    supply = taken;
                    partitions = List.copyOf(toReport);
                    toReport.clear();
                }
                send(to, supply, partitions);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(PeerStream to, long supply, List<PartitionId> partitions) {
        List<Report.Progress> progress = new ArrayList<>();
        for (PartitionId partition : partitions) {
            Followed known = find(partition);
            progress.add(known == null ? new Report.Progress(partition, new FetchPosition(Report.GONE, 0, 0), 0, 0) : known.progress());
        }
        try {
            to.write(new Report(supply, progress).bytes());
            synchronized (this) {
                if (stream == to) {
                    reported = supply;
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
