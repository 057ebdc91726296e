package io.millrace.broker.request;

import java.io.IOException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** Port: asks another node of the cluster what a client would ask it. */
@FunctionalInterface
public interface Brokers {

    /** Of a node that is alone. */
    Brokers NONE = (node, _) -> {
        throw new IOException("there is no node " + node);
    };

    /** Blocks for the response, not for ever. @throws IOException if none came: then it is unknown whether the node did what was asked */
    AbstractResponse ask(int node, AbstractRequest request) throws IOException;
}
