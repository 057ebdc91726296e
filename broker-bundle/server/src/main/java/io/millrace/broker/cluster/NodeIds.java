package io.millrace.broker.cluster;

import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.quorum.Member;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Assigns node ids to nodes that ask to join. Thread-safe. */
final class NodeIds {

    /** The ids of nodes that are about to register, with their client addresses if they gave one. */
    private final Map<Integer, String> reserved = new HashMap<>();

    /**
     * A node with a seed list gets the id of the registered node that had its client address: it is that node, after the
     * loss of its disk. Every other node gets a free id.
     *
     * @throws PeerRejectedException if the node that had the address still holds a lease
     */
    synchronized int assign(Optional<JoinRequest> request, ClusterNodes nodes, List<Member> members)
            throws PeerRejectedException {
        String address = request.map(JoinRequest::clientAddress).orElse("");
        Optional<NodeImage> former = nodes.all().stream()
                .filter(node -> !node.addresses().isEmpty()
                        && Discovery.format(node.addresses().getFirst()).equals(address))
                .max(Comparator.comparingLong(NodeImage::epoch));
        if (former.isPresent() && !former.get().fenced()) {
            throw new PeerRejectedException("node " + former.get().id() + " is running at " + address
                    + "; if that is not this node's previous process, give each node its own advertised.listen");
        }
        if (former.isPresent()) {
            return former.get().id();
        }
        Set<Integer> taken = new HashSet<>();
        nodes.all().stream().map(NodeImage::id).forEach(taken::add);
        members.stream().map(Member::node).forEach(taken::add);
        // A retry must not be blocked by its own reservation.
        reserved.values().removeIf(holder -> !address.isEmpty() && holder.equals(address));
        taken.addAll(reserved.keySet());
        int free = Math.max(1, request.map(JoinRequest::lowestId).orElse(1));
        while (taken.contains(free)) {
            free++;
        }
        reserved.put(free, address);
        return free;
    }
}
