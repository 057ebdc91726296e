package io.millrace.broker.request;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;

/** Where the clients that came in at an endpoint reach the nodes. */
public record NodeAddresses(Endpoint endpoint, ClusterNodes nodes) {

    public static NodeAddresses of(Call call, ClusterImage image) {
        return new NodeAddresses(call.endpoint(), image.nodes());
    }

    /** The nodes that serve clients; a node that is alone always does. */
    public List<Node> live() {
        return nodes.isEmpty() ? List.of(endpoint.node()) : nodes.live().stream().flatMap(id -> node(id).stream()).toList();
    }

    /** @return empty if there is no such node, or none that these clients reach */
    public Optional<Node> node(int id) {
        Node self = endpoint.node();
        if (id == self.id()) {
            return Optional.of(nodes.node(id).map(here -> new Node(id, self.host(), self.port(), here.rack())).orElse(self));
        }
        if (endpoint.others() != null) {
            return nodes.node(id).flatMap(there -> endpoint.others().node(id).map(at -> new Node(id, at.host(), at.port(), there.rack())));
        }
        // Only this node has an address of its own for its own process.
        String listener = endpoint.isInternal() ? Endpoint.PLAINTEXT : endpoint.listener();
        return nodes.node(id).flatMap(node -> node.address(listener).map(there -> new Node(id, there.host(), there.port(), node.rack())));
    }
}
