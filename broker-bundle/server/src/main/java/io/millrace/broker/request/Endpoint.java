package io.millrace.broker.request;

import java.util.Optional;
import org.apache.kafka.common.Node;

/**
 * One of the addresses at which clients reach this node.
 *
 * @param listener   Kafka's name for who connects there
 * @param node       this node, with the address that these clients are told
 * @param isInternal whether it is for clients in the node's own process, for whom limits that are meant for all clients do not hold
 * @param others     where these clients reach other nodes; null for the addresses that those have for the listener
 */
public record Endpoint(String listener, Node node, boolean isInternal, Others others) {

    /** Leads clients of a node to other nodes. */
    @FunctionalInterface
    public interface Others {
        /** @return empty if it is not known at the moment */
        Optional<Node> node(int id);
    }

    static final String PLAINTEXT = "PLAINTEXT";
    private static final String INTERNAL = "INTERNAL";

    /** For everybody. */
    public static Endpoint advertised(Node node) {
        return advertised(PLAINTEXT, node);
    }

    /** One of several. */
    public static Endpoint advertised(String listener, Node node) {
        return new Endpoint(listener, node, false, null);
    }

    /** For clients in the node's own process, whom the advertised address may not reach: it can be one of a container's host, or of a gateway. */
    public static Endpoint internal(Node node) {
        return internal(node, null);
    }

    /** Likewise, where they do not find other nodes by themselves. */
    public static Endpoint internal(Node node, Others others) {
        return new Endpoint(INTERNAL, node, true, others);
    }
}
