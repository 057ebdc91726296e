package io.millrace.api.http;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Scatter-gather requests to the REST APIs of the cluster's other nodes. An OSGi service. Thread-safe. */
public interface OtherNodes {

    /** Whether the request came from another node. The response must then cover this node only. */
    static boolean isAsked(HttpCall call) {
        return call.headers().containsKey("millrace-node");
    }

    /** This node's id; -1 while it has no broker. */
    int self();

    /**
     * Sends a request to all other live nodes concurrently.
     *
     * @param target  path and query, encoded
     * @param headers the original request's headers, names in lower case; every node authorizes the original caller
     * @param timeout the timeout for each response
     * @return the responses by node id, including errors; nodes that do not respond are absent
     */
    Map<Integer, HttpAnswer> ask(String method, String target, Map<String, String> headers, Duration timeout)
            throws InterruptedException;

    /**
     * Posts JSON to one other node, which does not authorize the request again.
     *
     * @param target path and query, encoded
     * @throws HttpError if the node is not live or does not respond
     */
    default HttpAnswer post(int node, String target, Map<String, String> headers, byte[] json)
            throws InterruptedException {
        throw new HttpError(503, "node " + node + " cannot be reached");
    }

    /**
     * Sends a request of the platform itself to the leader of a role.
     *
     * @param call its path must need no encoding, and a body needs the header {@code content-length}
     * @return empty if this node must handle the request
     * @throws HttpError if the role has no leader that responds
     */
    default Optional<HttpAnswer> askLeader(String duty, HttpCall call) throws InterruptedException {
        return Optional.empty();
    }
}
