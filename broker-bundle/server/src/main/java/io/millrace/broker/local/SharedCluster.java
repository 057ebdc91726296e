package io.millrace.broker.local;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.Lagging;
import io.millrace.api.cluster.Replication;
import io.millrace.api.cluster.SharedWork;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.settings.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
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
    private static final int MAX_VALUE_BYTES = 1024 * 1024;

    private final ClusterMetadata metadata;
    private final BooleanSupplier mayLead;
    private final BooleanSupplier mayWork;
    private final WorkerNodes workerNodes;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> roles = ConcurrentHashMap.newKeySet();
    private final Semaphore signal = new Semaphore(0);
    private final ClusterWork work;
    private volatile boolean closed;

    /**
     * @param mayLead whether this is a single node or holds a lease
     * @param mayWork likewise, but also true in the grace period after the lease
     * @param isDead whether another node's process has certainly ended; may block
     */
    public SharedCluster(
            ClusterMetadata metadata, BooleanSupplier mayLead, BooleanSupplier mayWork, Predicate<NodeImage> isDead) {
        this.metadata = metadata;
        this.mayLead = mayLead;
        this.mayWork = mayWork;
        this.workerNodes = new WorkerNodes(metadata::image, isDead, this::changed);
        this.work = new ClusterWork(metadata, this, workerNodes::get, mayWork, this::changed);
        metadata.onChange(this::changed);
        Thread.ofVirtual().name("cluster change notifier").start(this::run);
    }

    /** Signals that the cluster may have changed. */
    public void changed() {
        signal.release();
    }

    private void run() {
        try {
            while (true) {
                signal.acquire();
                signal.drainPermits();
                if (closed) {
                    return;
                }
                reassignRoles();
                listeners.forEach(this::notifyListener);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void notifyListener(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("cluster change listener {} failed", listener, e);
        }
    }

    /** Returns the records that keep this node's roles with it when it becomes part of a multi-node cluster. */
    public List<MetadataRecord> initialRoleRecords() {
        return roles.stream()
                .sorted()
                .<MetadataRecord>map(role -> new ValueSet(
                        DUTY, role, Integer.toString(metadata.self().id()).getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    private void reassignRoles() {
        if (!isShared() || !mayLead.getAsBoolean()) {
            return;
        }
        try {
            metadata.decide(image -> {
                Set<String> all = ConcurrentHashMap.newKeySet();
                all.addAll(roles);
                all.addAll(image.values().of(DUTY).keySet());
                Set<Integer> workers = workerNodes.get();
                List<ValueSet> assignments = new ArrayList<>();
                all.stream()
                        .filter(role -> !workers.contains(holder(image, role)))
                        .sorted()
                        .forEach(role -> assignments.add(new ValueSet(
                                DUTY,
                                role,
                                Integer.toString(leastLoadedNode(image)).getBytes(StandardCharsets.UTF_8))));
                return assignments;
            });
            work.update();
        } catch (RuntimeException e) {
            LOG.warn("cannot reassign the roles and tasks of offline nodes, will retry: {}", e.getMessage());
            // Retry on a timer, because the metadata may not change again for a long time.
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::changed);
        }
    }

    /** @return the live node with the fewest roles, so that roles are balanced */
    private static int leastLoadedNode(ClusterImage image) {
        return image.nodes().live().stream()
                .min(Comparator.<Integer>comparingLong(node -> image.values().of(DUTY).keySet().stream()
                                .filter(role -> holder(image, role) == node)
                                .count())
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(-1);
    }

    private static int holder(ClusterImage image, String role) {
        byte[] node = image.values().of(DUTY).get(role);
        return node == null ? -1 : Integer.parseInt(new String(node, StandardCharsets.UTF_8));
    }

    @Override
    public boolean isShared() {
        return !metadata.image().nodes().isEmpty();
    }

    @Override
    public List<ClusterNode> nodes() {
        ClusterImage image = metadata.image();
        return image.nodes().isEmpty()
                ? List.of(self())
                : image.nodes().all().stream().map(this::toClusterNode).toList();
    }

    private ClusterNode self() {
        return new ClusterNode(
                metadata.self().id(),
                new HostPort(metadata.self().host(), metadata.self().port()).toString(),
                true);
    }

    private ClusterNode toClusterNode(NodeImage node) {
        String address = node.addresses().stream()
                .findFirst()
                .map(first -> new HostPort(first.host(), first.port()).toString())
                .orElse("");
        return new ClusterNode(
                node.id(),
                address,
                !node.fenced() && (node.id() != metadata.self().id() || mayLead.getAsBoolean()));
    }

    @Override
    public Set<Integer> workerNodes() {
        if (!isShared()) {
            return Set.of(metadata.self().id());
        }
        Set<Integer> workers = workerNodes.get();
        if (!mayWork.getAsBoolean()) {
            workers.remove(metadata.self().id());
        }
        return workers;
    }

    @Override
    public Set<Integer> drainingNodes() {
        return NodeMode.draining(metadata.image());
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
        if (value != null && value.length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(kind + " " + name + " has " + value.length
                    + " bytes; the limit for a cluster-wide value is " + MAX_VALUE_BYTES + " bytes");
        }
        metadata.decide(_ -> List.of(new ValueSet(kind, name, value)));
    }

    @Override
    public boolean has(String role) {
        boolean isNew = roles.add(role);
        if (!isShared()) {
            return true;
        }
        if (isNew) {
            changed();
        }
        return holder(metadata.image(), role) == metadata.self().id() && mayWork.getAsBoolean();
    }

    @Override
    public ClusterNode holder(String role) {
        if (!isShared()) {
            return self();
        }
        return metadata.image()
                .nodes()
                .node(holder(metadata.image(), role))
                .map(this::toClusterNode)
                .orElse(null);
    }

    @Override
    public Optional<SharedWork> sharedWork() {
        return Optional.of(work);
    }

    @Override
    public Set<String> duties() {
        return metadata.image().values().of(DUTY).keySet();
    }

    @Override
    public Replication replication() {
        ClusterImage image = metadata.image();
        Map<Integer, Integer> leaderCounts = new HashMap<>();
        Set<Integer> awaited = new TreeSet<>();
        int partitions = 0;
        int underReplicated = 0;
        int leaderless = 0;
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                partitions++;
                underReplicated += state.isr().size() < state.replicas().size() ? 1 : 0;
                if (state.hasLeader()) {
                    leaderCounts.merge(state.leader(), 1, Integer::sum);
                } else {
                    leaderless++;
                    state.presumedComplete().stream()
                            .filter(node -> !image.nodes().isLive(node))
                            .forEach(awaited::add);
                }
            }
        }
        return new Replication(partitions, leaderCounts, underReplicated, leaderless, awaited);
    }

    @Override
    public List<Lagging> lagging(int limit) {
        ClusterImage image = metadata.image();
        return image.topics().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(index -> lagging(topic.name(), index, image.partition(topic, index))))
                .filter(partition -> !partition.behind().isEmpty())
                .limit(limit)
                .toList();
    }

    private static Lagging lagging(String topic, int index, PartitionState state) {
        return new Lagging(
                topic,
                index,
                state.leader(),
                state.replicas().stream()
                        .filter(node -> !state.isr().contains(node))
                        .toList());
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
