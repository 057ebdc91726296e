package io.millrace.broker.request;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;

/** The addresses of the nodes for the clients of one endpoint. */
public record NodeAddresses(Endpoint endpoint, ClusterNodes nodes) {

    public static NodeAddresses of(Call call, ClusterImage image) {
        return new NodeAddresses(call.endpoint(), image.nodes());
    }

    /** Returns the nodes that serve clients. A single node always does. */
    public List<Node> live() {
        return nodes.isEmpty()
                ? List.of(endpoint.node())
                : nodes.live().stream().flatMap(id -> node(id).stream()).toList();
    }

    /** @return empty if the node does not exist or has no address for these clients */
    public Optional<Node> node(int id) {
        Node self = endpoint.node();
        if (id == self.id()) {
            return Optional.of(nodes.node(id)
                    .map(local -> new Node(id, self.host(), self.port(), local.rack()))
                    .orElse(self));
        }
        if (endpoint.others() != null) {
            return nodes.node(id)
                    .flatMap(remote -> endpoint.others()
                            .node(id)
                            .map(address -> new Node(id, address.host(), address.port(), remote.rack())));
        }
        // Only this node has a separate address for its in-process clients.
        String listener = endpoint.isInternal() ? Endpoint.PLAINTEXT : endpoint.listener();
        return nodes.node(id)
                .flatMap(node ->
                        node.address(listener).map(remote -> new Node(id, remote.host(), remote.port(), node.rack())));
    }
}
