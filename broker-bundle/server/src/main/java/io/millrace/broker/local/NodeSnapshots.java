package io.millrace.broker.local;

import io.millrace.api.broker.Snapshots;
import io.millrace.broker.backup.Parallel;
import io.millrace.broker.backup.RemoteSnapshot;
import io.millrace.broker.log.AppendPause;
import io.millrace.broker.log.LogSnapshot;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.tier.TieredStorage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes and serves this node's part of a cluster-wide snapshot.
 *
 * <p>Every node holds back appends before any node reads its end offsets. If a record is in the snapshot, its append
 * began before its node was paused. Whatever its producer had seen by then was appended before any end offset was read,
 * and so is in the snapshot, too. That includes the coordinators' records, so a restored node finds what it would find
 * after a crash at that instant.
 */
public final class NodeSnapshots implements Snapshots, AutoCloseable {

    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration COMMIT_POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

    private static final class Snapshot {
        final Map<TopicPartition, LedPartition> led;
        final Map<TopicPartition, LogSnapshot> logs = new ConcurrentHashMap<>();
        final Map<TopicPartition, RemoteSnapshot> remotes = new ConcurrentHashMap<>();
        final Thread expiry;
        volatile CompletableFuture<Boolean> pause = CompletableFuture.completedFuture(false);
        volatile long usedNanos = System.nanoTime();

        Snapshot(Map<TopicPartition, LedPartition> led, Thread expiry) {
            this.led = led;
            this.expiry = expiry;
        }
    }

    private final ClusterMetadata metadata;
    private final Supplier<Optional<? extends TieredStorage>> tiers;
    private final AppendPause appends = new AppendPause();
    private final Map<String, Snapshot> snapshots = new ConcurrentHashMap<>();

    public NodeSnapshots(ClusterMetadata metadata, Supplier<Optional<? extends TieredStorage>> tiers) {
        this.metadata = metadata;
        this.tiers = tiers;
    }

    @Override
    public void prepare(String id) throws IOException {
        Snapshot snapshot = new Snapshot(
                ledPartitions(), Thread.ofVirtual().name("backup expiry").unstarted(() -> expire(id)));
        checkOpenFiles(snapshot.led.values().stream()
                .mapToLong(led -> led.log().segments())
                .sum());
        if (snapshots.putIfAbsent(id, snapshot) != null) {
            throw new IOException("snapshot " + id + " already exists");
        }
        snapshot.expiry.start();
        for (Map.Entry<TopicPartition, LedPartition> led : snapshot.led.entrySet()) {
            PartitionLog local = led.getValue().log().local();
            LogSnapshot log = LogSnapshot.prepare(local, appends);
            snapshot.logs.put(led.getKey(), log);
            if (local.config().tiered()) {
                snapshot.remotes.put(led.getKey(), RemoteSnapshot.take(tiers.get(), led.getKey(), log.startOffset()));
            }
        }
        if (snapshots.get(id) != snapshot) {
            snapshot.logs.values().forEach(LogSnapshot::close);
            throw new IOException("the snapshot was released while it was being prepared");
        }
    }

    private Map<TopicPartition, LedPartition> ledPartitions() throws IOException {
        if (!metadata.mayLead()) {
            throw new IOException("the node has no lease, because it cannot reach the controller");
        }
        Map<TopicPartition, LedPartition> led = new HashMap<>();
        for (PartitionLog log : metadata.logs()) {
            metadata.leader(log.topicPartition()).ifPresent(partition -> led.put(log.topicPartition(), partition));
        }
        return led;
    }

    /** The broker takes a log offline if it cannot open a file, so a snapshot leaves it half of what is free. */
    private static void checkOpenFiles(long needed) throws IOException {
        long free;
        try {
            MBeanServer server = ManagementFactory.getPlatformMBeanServer();
            ObjectName system = new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME);
            free = (Long) server.getAttribute(system, "MaxFileDescriptorCount")
                    - (Long) server.getAttribute(system, "OpenFileDescriptorCount");
        } catch (JMException _) {
            // This operating system has no such limit.
            return;
        }
        if (needed > free / 2) {
            throw new IOException("a backup keeps " + needed + " segment files open, but the node may open only " + free
                    + " more files; raise its limit (ulimit -n) by " + (2 * needed - free));
        }
    }

    @Override
    public void pause(String id) throws IOException {
        get(id).pause = appends.begin(MAX_PAUSE);
    }

    @Override
    public List<Partition> cut(String id) throws IOException, InterruptedException {
        Snapshot snapshot = get(id);
        boolean wasPaused;
        try {
            for (LogSnapshot log : snapshot.logs.values()) {
                log.cut();
            }
        } finally {
            wasPaused = snapshot.pause.complete(true);
        }
        if (!wasPaused) {
            throw new IOException("the nodes took longer than " + MAX_PAUSE.toSeconds() + " s to agree on an instant");
        }
        checkLeadership(snapshot);
        snapshot.led.values().forEach(led -> led.log().requestDurable());
        long deadline = System.nanoTime() + COMMIT_TIMEOUT.toNanos();
        List<Partition> partitions = new ArrayList<>();
        for (Map.Entry<TopicPartition, LedPartition> entry : snapshot.led.entrySet()) {
            TopicPartition partition = entry.getKey();
            LedPartition led = entry.getValue();
            LogSnapshot log = snapshot.logs.get(partition);
            while (led.log().highWatermark() < log.endOffset()) {
                if (System.nanoTime() - deadline > 0
                        || metadata.leader(partition).isEmpty()) {
                    throw new IOException("the last records of " + partition
                            + " are not committed; check its in-sync replicas with 'millrace status'");
                }
                Thread.sleep(COMMIT_POLL_INTERVAL);
            }
            RemoteSnapshot remote = snapshot.remotes.get(partition);
            partitions.add(new Partition(
                    partition.topic(),
                    led.log().topicId().toString(),
                    partition.partition(),
                    led.leaderEpoch(),
                    remote == null ? log.startOffset() : remote.tieredEnd(log.endOffset()),
                    log.endOffset(),
                    log.bytes(),
                    remote == null ? null : remote.describe()));
        }
        // Under another leader, the high watermark may have passed other records at the same offsets.
        checkLeadership(snapshot);
        return partitions;
    }

    private void checkLeadership(Snapshot snapshot) throws IOException {
        if (!ledPartitions().equals(snapshot.led)) {
            throw new IOException("partitions or their leaders changed during the snapshot");
        }
    }

    @Override
    public byte[] read(String id, String topic, int partition, long offset, int maxBytes) throws IOException {
        LogSnapshot log = get(id).logs.get(new TopicPartition(topic, partition));
        if (log == null) {
            throw new IOException("this node's snapshot does not have partition " + topic + "-" + partition);
        }
        return log.read(offset, maxBytes);
    }

    @Override
    public void confirm(String id) throws IOException {
        Parallel.forEach(get(id).remotes.values(), RemoteSnapshot::confirm);
    }

    @Override
    public void renew(String id) throws IOException {
        get(id);
    }

    private Snapshot get(String id) throws IOException {
        Snapshot snapshot = snapshots.get(id);
        if (snapshot == null) {
            throw new IOException("the snapshot has expired, or the node has restarted");
        }
        snapshot.usedNanos = System.nanoTime();
        return snapshot;
    }

    private void expire(String id) {
        try {
            for (Snapshot snapshot = snapshots.get(id); snapshot != null; snapshot = snapshots.get(id)) {
                Duration remaining = IDLE_TIMEOUT.minusNanos(System.nanoTime() - snapshot.usedNanos);
                if (remaining.isPositive()) {
                    Thread.sleep(remaining);
                } else {
                    release(id);
                }
            }
        } catch (InterruptedException _) {
            // It was released.
        }
    }

    @Override
    public void release(String id) {
        Snapshot snapshot = snapshots.remove(id);
        if (snapshot != null) {
            snapshot.pause.complete(false);
            snapshot.logs.values().forEach(LogSnapshot::close);
            snapshot.expiry.interrupt();
        }
    }

    @Override
    public Metadata metadata(int leaderEpoch) {
        return PortableMetadata.of(metadata.image(), leaderEpoch);
    }

    @Override
    public void close() {
        snapshots.keySet().forEach(this::release);
    }
}
