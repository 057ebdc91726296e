package io.millrace.broker.request;

import java.io.IOException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** Port: sends a Kafka request to another node of the cluster. */
@FunctionalInterface
public interface Brokers {

    /** For a single node. */
    Brokers NONE = (node, _) -> {
        throw new IOException("unknown node " + node);
    };

    /**
     * Blocks for the response, with a timeout.
     *
     * @throws IOException if no response arrived; the node may or may not have executed the request
     */
    AbstractResponse send(int node, AbstractRequest request) throws IOException;
}
