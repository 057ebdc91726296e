package io.millrace.broker.balance;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The states of a cluster in which replicas must not move by themselves. */
final class Outages {

    private Outages() {}

    /**
     * Returns why dead nodes are not healed; empty if they are. Several nodes rarely lose their disks together. They
     * are more likely to return, and copying their replicas would overload and fill the others.
     *
     * @param hosts the nodes that have replicas
     */
    static Optional<String> againstHealing(ClusterImage image, Set<Integer> hosts) {
        Collection<NodeImage> all = image.nodes().all();
        List<NodeImage> offline = all.stream()
                .filter(node -> node.fenced() && hosts.contains(node.id()))
                .toList();
        int live = image.nodes().live().size();
        if (offline.size() < 2) {
            return Optional.empty();
        }
        if (2 * offline.size() >= live) {
            return Optional.of(offline.size() + " of " + (live + offline.size()) + " nodes are offline");
        }
        return offline.stream()
                .map(NodeImage::rack)
                .filter(Objects::nonNull)
                .filter(rack -> offline.stream()
                                        .filter(node -> rack.equals(node.rack()))
                                        .count()
                                > 1
                        && all.stream().noneMatch(node -> rack.equals(node.rack()) && !node.fenced()))
                .findFirst()
                .map(rack -> "all nodes of rack " + rack + " are offline");
    }

    /**
     * Returns why balancing waits; empty if it does not. Its moves would have to be undone when the node returns.
     *
     * @param hosts the nodes that have replicas
     */
    static Optional<String> againstBalancing(ClusterImage image, Set<Integer> hosts) {
        for (NodeImage node : image.nodes().all()) {
            NodeMode mode = NodeMode.of(image, node.id());
            if (mode != NodeMode.ACTIVE) {
                return Optional.of("node " + node.id()
                        + (mode == NodeMode.MAINTENANCE ? " is in maintenance" : " is being decommissioned"));
            }
            if (node.fenced() && hosts.contains(node.id())) {
                return Optional.of("node " + node.id() + " is offline");
            }
        }
        return Optional.empty();
    }
}
