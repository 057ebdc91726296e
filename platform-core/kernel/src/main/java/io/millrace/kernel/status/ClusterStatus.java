package io.millrace.kernel.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.Lagging;
import io.millrace.api.cluster.Replication;
import io.millrace.api.health.HealthCheck;
import io.millrace.kernel.http.Neighbours;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Reports the cluster's nodes and partition health as this node sees them. */
public final class ClusterStatus implements HealthCheck {

    /** The kind of the replicated values that hold when each node went offline, by node id. */
    private static final String GONE = "gone";
    /** An offline node can leave thousands of partitions under-replicated. */
    private static final int MOST_LAGGING = 20;

    private final Neighbours neighbours;
    private final InstantSource clock;

    public ClusterStatus(Neighbours neighbours, InstantSource clock) {
        this.neighbours = neighbours;
        this.clock = clock;
    }

    /**
     * Records which nodes are offline and since when. Only the live node with the lowest id writes.
     *
     * @throws RuntimeException if there is no quorum
     */
    public void look() {
        Cluster cluster = neighbours.cluster();
        if (cluster == null || cluster.nodes().stream().filter(ClusterNode::live).mapToInt(ClusterNode::id).min().orElse(-1) != neighbours.self()) {
            return;
        }
        for (ClusterNode node : cluster.nodes()) {
            if (node.live() != since(cluster, node).isEmpty()) {
                cluster.put(GONE, Integer.toString(node.id()), node.live() ? null
                        : clock.instant().truncatedTo(ChronoUnit.SECONDS).toString().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** @return empty if no time is recorded */
    private static String since(Cluster cluster, ClusterNode node) {
        byte[] since = cluster.values(GONE).get(Integer.toString(node.id()));
        return since == null ? "" : new String(since, StandardCharsets.UTF_8);
    }

    void write(ObjectNode root) {
        Cluster cluster = neighbours.cluster();
        if (cluster == null) {
            return;
        }
        Replication replication = cluster.replication();
        ArrayNode nodes = root.putArray("nodes");
        for (ClusterNode node : cluster.nodes()) {
            ArrayNode duties = nodes.addObject().put("id", node.id()).put("kafka", node.address()).put("http", Neighbours.rest(cluster, node))
                    .put("live", node.live()).put("gone_since", node.live() ? "" : since(cluster, node))
                    .put("leads", replication.leads().getOrDefault(node.id(), 0)).putArray("duties");
            cluster.duties().stream().sorted().filter(duty -> node.equals(cluster.holder(duty))).forEach(duties::add);
        }
        root.putObject("partitions").put("all", replication.partitions()).put("lacking_replicas", replication.lacking())
                .put("without_leader", replication.leaderless());
        if (replication.lacking() > 0) {
            ArrayNode lagging = root.putArray("lagging");
            for (Lagging partition : cluster.lagging(MOST_LAGGING)) {
                partition.behind().forEach(lagging.addObject().put("topic", partition.topic()).put("partition", partition.partition())
                        .put("leader", partition.leader()).putArray("not_in_sync")::add);
            }
        }
    }

    @Override
    public List<Finding> findings() {
        Cluster cluster = neighbours.cluster();
        if (cluster == null) {
            return List.of();
        }
        int self = neighbours.self();
        List<Finding> findings = new ArrayList<>();
        // Unregistering needs a majority.
        boolean hasQuorum = cluster.nodes().stream().anyMatch(node -> node.id() == self && node.live());
        for (ClusterNode node : cluster.nodes()) {
            if (!node.live()) {
                findings.add(new Finding("node", Integer.toString(node.id()), State.DEGRADED, node.id() == self
                        ? "this node cannot reach a quorum and leads no partition; start the nodes that are down, or fix the network"
                        : Neighbours.name(node) + " is offline" + (since(cluster, node).isEmpty() ? "" : " since " + since(cluster, node))
                        + "; restart it with its data directory"
                        + (hasQuorum ? ", or remove it permanently with Kafka's 'kafka-cluster unregister --id " + node.id() + "'" : "")));
            }
        }
        Replication replication = cluster.replication();
        if (replication.leaderless() > 0) {
            String awaited = replication.awaited().stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
            String waiting = switch (replication.awaited().size()) {
                case 0 -> "no running replica is known to have all acknowledged records";
                case 1 -> "start node " + awaited + ", which has their records";
                default -> "start nodes " + awaited + ", which have their records";
            };
            findings.add(new Finding("partitions", "without leader", State.DEGRADED, replication.leaderless() + " of " + replication.partitions()
                    + " partitions are offline; " + waiting + ". To continue with the running replicas and lose the records that they lack, run"
                    + " 'millrace cluster elect --unclean'"));
        }
        return findings;
    }
}
