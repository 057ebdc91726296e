package io.millrace.kernel.http;

import io.millrace.api.broker.Broker;
import io.millrace.api.broker.GroupMember;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.Lagging;
import io.millrace.api.cluster.Replication;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.framework.BundleContext;

/** In-memory cluster state. The Kafka address of node N is {@code nodeN:9092}. */
public final class TestCluster {

    private final SortedMap<Integer, Boolean> live = new ConcurrentSkipListMap<>();
    private final Map<String, Map<String, byte[]>> values = new ConcurrentHashMap<>();
    private final Map<String, Integer> leaders = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Replication replication = new Replication(0, Map.of(), 0, 0, Set.of());
    private volatile List<Lagging> lagging = List.of();

    /** Adds a live node and registers a broker's services in its framework. */
    public void join(int id, BundleContext context) {
        live.put(id, true);
        context.registerService(Cluster.class, new View(id), null);
        context.registerService(Broker.class, new NodeBroker(id), null);
        changed();
    }

    public void setLive(int id, boolean value) {
        live.put(id, value);
        changed();
    }

    public void setLeader(String duty, int leader) {
        leaders.put(duty, leader);
        changed();
    }

    public void setReplication(Replication value, Lagging... partitions) {
        replication = value;
        lagging = List.of(partitions);
    }

    public void put(String kind, String name, byte[] value) {
        values.computeIfAbsent(kind, _ -> new ConcurrentSkipListMap<>()).compute(name, (_, _) -> value);
        changed();
    }

    private void changed() {
        listeners.forEach(Runnable::run);
    }

    private ClusterNode node(int id) {
        return new ClusterNode(id, "node" + id + ":9092", live.get(id));
    }

    private final class View implements Cluster {

        private final int self;

        private View(int self) {
            this.self = self;
        }

        @Override
        public List<Lagging> lagging(int limit) {
            return lagging;
        }

        @Override
        public boolean isShared() {
            return live.size() > 1;
        }

        @Override
        public List<ClusterNode> nodes() {
            return live.keySet().stream().map(TestCluster.this::node).toList();
        }

        @Override
        public Map<String, byte[]> values(String kind) {
            return Map.copyOf(values.getOrDefault(kind, Map.of()));
        }

        @Override
        public void put(String kind, String name, byte[] value) {
            if (!live.get(self)) {
                throw new IllegalStateException("no quorum");
            }
            TestCluster.this.put(kind, name, value);
        }

        @Override
        public boolean has(String duty) {
            return leaders.getOrDefault(duty, -1) == self && live.get(self);
        }

        @Override
        public ClusterNode holder(String duty) {
            return leaders.containsKey(duty) ? node(leaders.get(duty)) : null;
        }

        @Override
        public Set<String> duties() {
            return leaders.keySet();
        }

        @Override
        public Replication replication() {
            return replication;
        }

        @Override
        public Subscription onChange(Runnable changed) {
            listeners.add(changed);
            return () -> listeners.remove(changed);
        }
    }

    private record NodeBroker(int nodeId) implements Broker {

        @Override
        public String bootstrapServers() {
            return advertised();
        }

        @Override
        public String advertised() {
            return "node" + nodeId + ":9092";
        }

        @Override
        public String clusterId() {
            return "test-cluster";
        }

        @Override
        public GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
            throw new UnsupportedOperationException("no groups here");
        }
    }
}
