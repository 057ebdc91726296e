package io.millrace.broker.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * Replica placement. Each new replica goes to the rack with the fewest replicas of its partition, and there to the node
 * with the fewest replicas. Each preferred leader goes to the node that leads the fewest of the new partitions, then
 * the fewest overall. A node in maintenance is the last choice, and one that is being decommissioned gets nothing.
 */
public final class Placement {

    private final Map<Integer, Integer> replicas = new HashMap<>();
    private final Map<Integer, Integer> preferred = new HashMap<>();
    /** The number of preferred leaders per node among the newly placed partitions. */
    private final Map<Integer, Integer> placed = new HashMap<>();

    private final ClusterNodes nodes;
    private final Set<Integer> draining;

    private Placement(ClusterImage image) {
        this.nodes = image.nodes();
        this.draining = NodeMode.draining(image);
        for (int node : liveNodes(image)) {
            replicas.put(node, 0);
            preferred.put(node, 0);
        }
        for (TopicImage topic : image.topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                count(image.partition(topic, partition).replicas());
            }
        }
    }

    /** Returns the live nodes that may get replicas. */
    public static List<Integer> liveNodes(ClusterImage image) {
        return staying(image).filter(node -> !node.fenced()).map(NodeImage::id).toList();
    }

    /** Returns the highest replication factor that a new topic can have; 0 on a standalone node. */
    public static int capacity(ClusterImage image) {
        return (int) staying(image).count();
    }

    private static Stream<NodeImage> staying(ClusterImage image) {
        return image.nodes().all().stream().filter(node -> NodeMode.of(image, node.id()) != NodeMode.DECOMMISSIONING);
    }

    /**
     * Places new partitions. As in Kafka, fenced nodes get replicas if there are too few live ones, so a topic created
     * during a restart is as durable as any other.
     *
     * @param requestedFactor the replication factor, or {@link Replication#BY_CLUSTER_SIZE}
     * @return the states of the new partitions, in partition order
     * @throws InvalidReplicationFactorException if there are too few nodes, or none is live
     */
    public static List<PartitionState> place(ClusterImage image, int partitions, int requestedFactor) {
        int all = capacity(image);
        int live = liveNodes(image).size();
        int factor = requestedFactor == Replication.BY_CLUSTER_SIZE ? Replication.defaultFactor(all) : requestedFactor;
        if (factor < 1 || factor > all || live == 0) {
            throw new InvalidReplicationFactorException("a replication factor of " + factor
                    + " needs as many nodes; the cluster has " + all + ", of which " + live + " are running");
        }
        List<Integer> fenced = new ArrayList<>(
                staying(image).filter(NodeImage::fenced).map(NodeImage::id).toList());
        Placement placement = new Placement(image);
        List<PartitionState> placed = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            List<Integer> liveReplicas = placement.next(Math.min(factor, live));
            placed.add(PartitionState.created(
                    Stream.concat(liveReplicas.stream(), fenced.stream())
                            .limit(factor)
                            .toList(),
                    liveReplicas));
            Collections.rotate(fenced, 1);
        }
        return placed;
    }

    public static Placement of(ClusterImage image) {
        return new Placement(image);
    }

    /** Returns the existing replicas plus new ones up to that replication factor, preferred leader first. */
    public List<Integer> expand(List<Integer> existing, int requestedFactor) {
        List<Integer> all = new ArrayList<>(existing);
        while (all.size() < requestedFactor && replicas.keySet().stream().anyMatch(node -> !all.contains(node))) {
            all.add(leastLoaded(all, Comparator.comparingInt(replicas::get)));
        }
        int before = existing.getFirst();
        int leader = all.stream()
                .filter(preferred::containsKey)
                .min(Comparator.<Integer>comparingInt(node -> preferred.get(node) - (node == before ? 1 : 0))
                        .thenComparing(all::indexOf))
                .orElse(before);
        all.remove((Integer) leader);
        all.addFirst(leader);
        all.stream()
                .filter(node -> !existing.contains(node))
                .forEach(node -> replicas.computeIfPresent(node, (_, count) -> count + 1));
        preferred.computeIfPresent(before, (_, count) -> count - 1);
        preferred.computeIfPresent(leader, (_, count) -> count + 1);
        return List.copyOf(all);
    }

    private List<Integer> next(int factor) {
        List<Integer> chosen = new ArrayList<>();
        // The node id breaks ties, so that every node computes the same placement.
        chosen.add(leastLoaded(
                chosen,
                Comparator.<Integer>comparingInt(node -> placed.getOrDefault(node, 0))
                        .thenComparing(preferred::get)
                        .thenComparing(replicas::get)));
        placed.merge(chosen.getFirst(), 1, Integer::sum);
        while (chosen.size() < factor) {
            chosen.add(leastLoaded(chosen, Comparator.comparingInt(replicas::get)));
        }
        count(chosen);
        return chosen;
    }

    private int leastLoaded(List<Integer> chosen, Comparator<Integer> load) {
        return replicas.keySet().stream()
                .filter(node -> !chosen.contains(node))
                .min(Comparator.<Integer, Boolean>comparing(draining::contains)
                        .thenComparingLong(node -> inSameRack(node, chosen))
                        .thenComparing(load)
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    private long inSameRack(int node, List<Integer> others) {
        String rack = rack(node);
        return rack == null
                ? 0
                : others.stream().filter(other -> rack.equals(rack(other))).count();
    }

    private String rack(int node) {
        return nodes.node(node).map(NodeImage::rack).orElse(null);
    }

    private void count(List<Integer> assigned) {
        preferred.computeIfPresent(assigned.getFirst(), (_, count) -> count + 1);
        assigned.forEach(node -> replicas.computeIfPresent(node, (_, count) -> count + 1));
    }
}
