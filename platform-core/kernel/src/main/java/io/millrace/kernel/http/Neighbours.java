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

/** This node's cluster, and the REST interfaces of the other nodes. A node that is alone has neither, and nothing is made for them. Thread-safe. */
public final class Neighbours implements AutoCloseable {

    /** Kind of the values that tell where each node's REST interface is, by its id. */
    public static final String ADDRESSES = "http";
    /** Header of a request from node to node: which one is to answer it itself. */
    static final String ADDRESSEE = "Millrace-Node";

    private final BundleContext context;
    /** Null where nodes need not show who they are. */
    private final SSLContext certificates;
    private final ListenerPolicy policy;
    /** Null until it is needed: a node that is alone does not load the classes that it takes. */
    private NodeClient client;

    public Neighbours(BundleContext context) {
        this(context, null, ListenerPolicy.NONE);
    }

    /** @param certificates this node's, and those that it trusts; null where nodes need not show who they are */
    Neighbours(BundleContext context, SSLContext certificates, ListenerPolicy policy) {
        this.context = context;
        this.certificates = policy.nodeClient(certificates);
        this.policy = policy;
    }

    /** @return null as long as this node is alone, or has no broker yet */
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

    /** Those that are there, without this one. */
    public List<ClusterNode> others() {
        Cluster cluster = cluster();
        int self = self();
        return cluster == null ? List.of() : cluster.nodes().stream().filter(node -> node.live() && node.id() != self).toList();
    }

    /** How messages call a node. */
    public static String name(ClusterNode node) {
        return "node " + node.id() + " (" + node.address() + ")";
    }

    /** Where the node's REST interface is, {@code host:port}; empty if it has not told. */
    public static String rest(Cluster cluster, ClusterNode node) {
        byte[] address = cluster.values(ADDRESSES).get(Integer.toString(node.id()));
        return address == null ? "" : new String(address, StandardCharsets.UTF_8);
    }

    /**
     * Has another node answer.
     *
     * @param target path and query, encoded
     * @param limit  for the whole answer
     * @throws IOException if no answer came; the message names the node and the reason
     * @throws HttpError   if the body says so while it is read
     */
    public HttpResponse<byte[]> call(ClusterNode node, String method, String target, Map<String, String> headers, BodyPublisher body, Duration limit)
            throws IOException, InterruptedException {
        Cluster cluster = cluster();
        String address = cluster == null ? "" : rest(cluster, node);
        if (address.isEmpty()) {
            throw new IOException(name(node) + " has not told yet where its REST interface is");
        }
        Map<String, String> addressed = new HashMap<>(headers);
        addressed.put(ADDRESSEE, addressee(node.id()));
        addressed.putAll(policy.nodeHeaders(cluster, self()));
        return client().send(name(node), policy.nodeAddress(node, address), method, target, addressed, body, limit);
    }

    /** With the cluster's id: on one machine another cluster may have taken the port of a node that is gone. */
    private String addressee(int node) {
        Broker broker = service(Broker.class);
        return (broker == null ? "" : broker.clusterId()) + "/" + node;
    }

    /**
     * @param headers names in lower case
     * @return whether another node sent the request, which is not to be led on then
     * @throws HttpError if it was meant for another node than this one
     */
    boolean isFromNode(Map<String, String> headers) {
        String addressee = headers.get("millrace-node");
        if (addressee != null && self() < 0) {
            throw new HttpError(503, "this node is starting or stopping; try again in a moment");
        }
        if (addressee != null && !addressee.equals(addressee(self()))) {
            String node = addressee.substring(addressee.lastIndexOf('/') + 1);
            throw new HttpError(503, "this request is for node " + node + " of its cluster and came to node " + self() + ": the REST address of that node"
                    + " leads here; start it with http.listen set to an address at which the others reach it");
        }
        return addressee != null;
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
