package io.millrace.broker.local;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.Lagging;
import io.millrace.api.cluster.Replication;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.settings.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The platform's view of the cluster, backed by the cluster metadata. The metadata also records which node holds each
 * role ({@code duty}). Any node may reassign the roles of an offline node.
 */
public final class SharedCluster implements Cluster, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedCluster.class);
    private static final String DUTY = "duty";
    private static final int MOST_BYTES = 1024 * 1024;

    private final ClusterMetadata metadata;
    private final BooleanSupplier mayLead;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> duties = ConcurrentHashMap.newKeySet();
    private final Semaphore signal = new Semaphore(0);
    private volatile boolean closed;

    /** @param mayLead whether this is a single node or holds a lease */
    public SharedCluster(ClusterMetadata metadata, BooleanSupplier mayLead) {
        this.metadata = metadata;
        this.mayLead = mayLead;
        metadata.onChange(this::changed);
        Thread.ofVirtual().name("cluster change notifier").start(this::work);
    }

    /** Signals that the cluster may have changed. */
    public void changed() {
        signal.release();
    }

    private void work() {
        try {
            while (true) {
                signal.acquire();
                signal.drainPermits();
                if (closed) {
                    return;
                }
                giveAway();
                listeners.forEach(this::tell);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void tell(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("cluster change listener {} failed", listener, e);
        }
    }

    /** Returns the records that keep this node's roles with it when it becomes part of a multi-node cluster. */
    public List<MetadataRecord> kept() {
        return duties.stream().sorted().<MetadataRecord>map(duty -> new ValueSet(DUTY, duty, Integer.toString(metadata.self().id()).getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    private void giveAway() {
        if (!isShared() || !mayLead.getAsBoolean()) {
            return;
        }
        try {
            metadata.decide(now -> {
                Set<String> all = ConcurrentHashMap.newKeySet();
                all.addAll(duties);
                all.addAll(now.values().of(DUTY).keySet());
                List<ValueSet> given = new ArrayList<>();
                all.stream().filter(duty -> !now.nodes().isLive(holder(now, duty))).sorted()
                        .forEach(duty -> given.add(new ValueSet(DUTY, duty, Integer.toString(next(now)).getBytes(StandardCharsets.UTF_8))));
                return given;
            });
        } catch (RuntimeException e) {
            LOG.warn("cannot reassign the roles of offline nodes, will retry: {}", e.getMessage());
            // Retry on a timer, because the metadata may not change again for a long time.
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::changed);
        }
    }

    /** @return the live node with the fewest roles, so that roles are balanced */
    private static int next(ClusterImage now) {
        return now.nodes().live().stream().min(Comparator.<Integer>comparingLong(node -> now.values().of(DUTY).keySet().stream()
                .filter(duty -> holder(now, duty) == node).count()).thenComparing(Comparator.naturalOrder())).orElse(-1);
    }

    private static int holder(ClusterImage image, String duty) {
        byte[] node = image.values().of(DUTY).get(duty);
        return node == null ? -1 : Integer.parseInt(new String(node, StandardCharsets.UTF_8));
    }

    @Override
    public boolean isShared() {
        return !metadata.image().nodes().isEmpty();
    }

    @Override
    public List<ClusterNode> nodes() {
        ClusterImage now = metadata.image();
        return now.nodes().isEmpty() ? List.of(self()) : now.nodes().all().stream().map(this::told).toList();
    }

    private ClusterNode self() {
        return new ClusterNode(metadata.self().id(), new HostPort(metadata.self().host(), metadata.self().port()).toString(), true);
    }

    private ClusterNode told(NodeImage node) {
        String address = node.addresses().stream().findFirst().map(there -> new HostPort(there.host(), there.port()).toString()).orElse("");
        return new ClusterNode(node.id(), address, !node.fenced() && (node.id() != metadata.self().id() || mayLead.getAsBoolean()));
    }

    @Override
    public Map<String, byte[]> values(String kind) {
        return metadata.image().values().of(kind);
    }

    @Override
    public void put(String kind, String name, byte[] value) {
        if (!isShared()) {
            throw new IllegalStateException("a single node does not store cluster-wide values");
        }
        if (value != null && value.length > MOST_BYTES) {
            throw new IllegalArgumentException(kind + " " + name + " has " + value.length + " bytes; the limit for a cluster-wide value is " + MOST_BYTES + " bytes");
        }
        metadata.decide(_ -> List.of(new ValueSet(kind, name, value)));
    }

    @Override
    public boolean has(String duty) {
        boolean isNew = duties.add(duty);
        if (!isShared()) {
            return true;
        }
        if (isNew) {
            changed();
        }
        return holder(metadata.image(), duty) == metadata.self().id() && mayLead.getAsBoolean();
    }

    @Override
    public ClusterNode holder(String duty) {
        if (!isShared()) {
            return self();
        }
        return metadata.image().nodes().node(holder(metadata.image(), duty)).map(this::told).orElse(null);
    }

    @Override
    public Set<String> duties() {
        return metadata.image().values().of(DUTY).keySet();
    }

    @Override
    public Replication replication() {
        ClusterImage now = metadata.image();
        Map<Integer, Integer> leads = new HashMap<>();
        Set<Integer> awaited = new TreeSet<>();
        int partitions = 0;
        int lacking = 0;
        int leaderless = 0;
        for (TopicImage topic : now.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = now.partition(topic, index);
                partitions++;
                lacking += state.isr().size() < state.replicas().size() ? 1 : 0;
                if (state.hasLeader()) {
                    leads.merge(state.leader(), 1, Integer::sum);
                } else {
                    leaderless++;
                    state.presumedComplete().stream().filter(node -> !now.nodes().isLive(node)).forEach(awaited::add);
                }
            }
        }
        return new Replication(partitions, leads, lacking, leaderless, awaited);
    }

    @Override
    public List<Lagging> lagging(int most) {
        ClusterImage now = metadata.image();
        return now.topics().stream().sorted(Comparator.comparing(TopicImage::name))
                .flatMap(topic -> IntStream.range(0, topic.partitions()).mapToObj(index -> lagging(topic.name(), index, now.partition(topic, index))))
                .filter(partition -> !partition.behind().isEmpty()).limit(most).toList();
    }

    private static Lagging lagging(String topic, int index, PartitionState state) {
        return new Lagging(topic, index, state.leader(), state.replicas().stream().filter(node -> !state.isr().contains(node)).toList());
    }

    @Override
    public Subscription onChange(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }

    @Override
    public void close() {
        closed = true;
        signal.release();
    }
}
