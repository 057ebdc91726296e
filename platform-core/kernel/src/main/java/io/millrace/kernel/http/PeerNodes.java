package io.millrace.kernel.http;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Access to this node's cluster and to the other nodes' REST APIs. Creates nothing on a single node. Thread-safe. */
public final class PeerNodes implements AutoCloseable {

    /** The kind of the replicated values that hold each node's REST address, by node id. */
    public static final String ADDRESSES = "http";
    /** The header of a node-to-node request. It names the target node, which must not forward the request. */
    static final String TARGET_NODE_HEADER = "Millrace-Node";

    private final BundleContext context;
    /** Null if nodes do not authenticate each other. */
    private final SSLContext certificates;

    private final ListenerPolicy policy;
    /** Created lazily, so a single node never loads the HTTP client's classes. */
    private NodeClient client;

    public PeerNodes(BundleContext context) {
        this(context, null, ListenerPolicy.NONE);
    }

    /** @param certificates this node's key and trust material; null if nodes do not authenticate each other */
    PeerNodes(BundleContext context, SSLContext certificates, ListenerPolicy policy) {
        this.context = context;
        this.certificates = policy.nodeClient(certificates);
        this.policy = policy;
    }

    /** @return null on a single node, or while the broker has not started */
    public Cluster cluster() {
        Cluster cluster = service(Cluster.class);
        return cluster != null && cluster.isShared() ? cluster : null;
    }

    /** This node's id; -1 while it has no broker. */
    public int self() {
        Broker broker = service(Broker.class);
        return broker == null ? -1 : broker.nodeId();
    }

    private <S> S service(Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }

    /** Returns the live nodes other than this one. */
    public List<ClusterNode> others() {
        Cluster cluster = cluster();
        int self = self();
        return cluster == null
                ? List.of()
                : cluster.nodes().stream()
                        .filter(node -> node.live() && node.id() != self)
                        .toList();
    }

    /** Returns the node's name for messages. */
    public static String name(ClusterNode node) {
        return "node " + node.id() + " (" + node.address() + ")";
    }

    /** Returns the node's REST address, {@code host:port}; empty if it has not published one. */
    public static String restAddress(Cluster cluster, ClusterNode node) {
        byte[] address = cluster.values(ADDRESSES).get(Integer.toString(node.id()));
        return address == null ? "" : new String(address, StandardCharsets.UTF_8);
    }

    /**
     * Sends a request to another node.
     *
     * @param target  path and query, encoded
     * @param timeout the timeout for the complete response
     * @throws IOException if no response arrives; the message names the node and the cause
     * @throws HttpError   if reading the request body throws it
     */
    public HttpResponse<byte[]> call(
            ClusterNode node,
            String method,
            String target,
            Map<String, String> headers,
            BodyPublisher body,
            Duration timeout)
            throws IOException, InterruptedException {
        Cluster cluster = cluster();
        String address = cluster == null ? "" : restAddress(cluster, node);
        if (address.isEmpty()) {
            throw new IOException(name(node) + " has not published its REST address yet");
        }
        Map<String, String> allHeaders = new HashMap<>(headers);
        allHeaders.put(TARGET_NODE_HEADER, targetId(node.id()));
        allHeaders.putAll(policy.nodeHeaders(cluster, self()));
        return client().send(name(node), policy.nodeAddress(node, address), method, target, allHeaders, body, timeout);
    }

    /** Includes the cluster id, because another cluster on the same machine may have taken a stopped node's port. */
    private String targetId(int node) {
        Broker broker = service(Broker.class);
        return (broker == null ? "" : broker.clusterId()) + "/" + node;
    }

    /**
     * @param headers names in lower case
     * @return whether another node sent the request, which must then not be forwarded again
     * @throws HttpError if the request is addressed to a different node
     */
    boolean isFromNode(Map<String, String> headers) {
        String targetNode = headers.get("millrace-node");
        if (targetNode != null && self() < 0) {
            throw new HttpError(503, "this node is starting or stopping; try again in a moment");
        }
        if (targetNode != null && !targetNode.equals(targetId(self()))) {
            String node = targetNode.substring(targetNode.lastIndexOf('/') + 1);
            throw new HttpError(
                    503,
                    "this request is for node " + node + " of its cluster but reached node " + self()
                            + ": the REST address of that node points here; restart it with http.listen set to an"
                            + " address that the other nodes can reach");
        }
        return targetNode != null;
    }

    private synchronized NodeClient client() {
        if (client == null) {
            client = new NodeClient(certificates);
        }
        return client;
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
