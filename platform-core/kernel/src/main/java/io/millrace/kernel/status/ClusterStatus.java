package io.millrace.kernel.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.Lagging;
import io.millrace.api.cluster.Replication;
import io.millrace.api.health.HealthCheck;
import io.millrace.kernel.http.PeerNodes;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Reports the cluster's nodes and partition health as this node sees them. */
public final class ClusterStatus implements HealthCheck {

    /** The kind of the replicated values that hold when each node went offline, by node id. */
    private static final String OFFLINE_SINCE = "gone";
    /** An offline node can leave thousands of partitions under-replicated. */
    private static final int MAX_LAGGING = 20;

    private final PeerNodes peers;
    private final InstantSource clock;

    public ClusterStatus(PeerNodes peers, InstantSource clock) {
        this.peers = peers;
        this.clock = clock;
    }

    PeerNodes peers() {
        return peers;
    }

    /**
     * Records which nodes are offline and since when. Only the live node with the lowest id writes.
     *
     * @throws RuntimeException if there is no quorum
     */
    public void recordOfflineNodes() {
        Cluster cluster = peers.cluster();
        if (cluster == null
                || cluster.nodes().stream()
                                .filter(ClusterNode::live)
                                .mapToInt(ClusterNode::id)
                                .min()
                                .orElse(-1)
                        != peers.self()) {
            return;
        }
        for (ClusterNode node : cluster.nodes()) {
            if (node.live() != offlineSince(cluster, node).isEmpty()) {
                cluster.put(
                        OFFLINE_SINCE,
                        Integer.toString(node.id()),
                        node.live()
                                ? null
                                : clock.instant()
                                        .truncatedTo(ChronoUnit.SECONDS)
                                        .toString()
                                        .getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** @return empty if no time is recorded */
    private static String offlineSince(Cluster cluster, ClusterNode node) {
        byte[] since = cluster.values(OFFLINE_SINCE).get(Integer.toString(node.id()));
        return since == null ? "" : new String(since, StandardCharsets.UTF_8);
    }

    void write(ObjectNode root) {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            return;
        }
        Replication replication = cluster.replication();
        ArrayNode nodes = root.putArray("nodes");
        for (ClusterNode node : cluster.nodes()) {
            ArrayNode duties = nodes.addObject()
                    .put("id", node.id())
                    .put("kafka", node.address())
                    .put("http", PeerNodes.restAddress(cluster, node))
                    .put("live", node.live())
                    .put("gone_since", node.live() ? "" : offlineSince(cluster, node))
                    .put("leads", replication.leads().getOrDefault(node.id(), 0))
                    .putArray("duties");
            cluster.duties().stream()
                    .sorted()
                    .filter(duty -> node.equals(cluster.holder(duty)))
                    .forEach(duties::add);
        }
        root.putObject("partitions")
                .put("all", replication.partitions())
                .put("lacking_replicas", replication.lacking())
                .put("without_leader", replication.leaderless());
        if (replication.lacking() > 0) {
            ArrayNode lagging = root.putArray("lagging");
            for (Lagging partition : cluster.lagging(MAX_LAGGING)) {
                partition
                        .behind()
                        .forEach(lagging.addObject()
                                .put("topic", partition.topic())
                                .put("partition", partition.partition())
                                .put("leader", partition.leader())
                                .putArray("not_in_sync")::add);
            }
        }
    }

    @Override
    public List<Finding> findings() {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            return List.of();
        }
        int self = peers.self();
        List<Finding> findings = new ArrayList<>();
        // Unregistering needs a majority.
        boolean hasQuorum = cluster.nodes().stream().anyMatch(node -> node.id() == self && node.live());
        for (ClusterNode node : cluster.nodes()) {
            if (!node.live()) {
                findings.add(new Finding(
                        "node",
                        Integer.toString(node.id()),
                        State.DEGRADED,
                        node.id() == self
                                ? "this node cannot reach a quorum and leads no partition; start the nodes that are"
                                        + " down, or fix the network"
                                : PeerNodes.name(node) + " is offline"
                                        + (offlineSince(cluster, node).isEmpty()
                                                ? ""
                                                : " since " + offlineSince(cluster, node))
                                        + "; restart it with its data directory"
                                        + (hasQuorum
                                                ? ", or remove it permanently with 'millrace cluster decommission "
                                                        + node.id() + "'"
                                                : "")));
            }
        }
        Replication replication = cluster.replication();
        if (replication.leaderless() > 0) {
            String awaited =
                    replication.awaited().stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
            String advice = switch (replication.awaited().size()) {
                case 0 -> "no running replica is known to have all acknowledged records";
                case 1 -> "start node " + awaited + ", which has their records";
                default -> "start nodes " + awaited + ", which have their records";
            };
            findings.add(new Finding(
                    "partitions",
                    "without leader",
                    State.DEGRADED,
                    replication.leaderless() + " of " + replication.partitions()
                            + " partitions are offline; " + advice
                            + ". To continue with the running replicas and lose the records that they lack, run"
                            + " 'millrace cluster elect --unclean'"));
        }
        return findings;
    }
}
