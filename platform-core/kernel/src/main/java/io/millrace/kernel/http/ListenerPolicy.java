package io.millrace.kernel.http;

import com.sun.net.httpserver.Filter;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** The security of a listener on a node without a broker, and so without its users and certificate. Thread-safe. */
public interface ListenerPolicy {

    ListenerPolicy NONE = new ListenerPolicy() {};

    /** Returns the filters that run before a request is routed. */
    default List<Filter> filters() {
        return List.of();
    }

    /** Adjusts the parameters of each TLS connection. */
    default void configure(SSLParameters parameters) {
        // The listener's defaults stay.
    }

    /** The TLS context for requests to other nodes; null for the JDK's default. */
    default SSLContext nodeClient(SSLContext defaultContext) {
        return defaultContext;
    }

    /** Returns the address for requests to a node, given the address that the node has published. */
    default String nodeAddress(ClusterNode node, String published) {
        return published;
    }

    /** Returns the headers that authenticate this node to the others. May block. */
    default Map<String, String> nodeHeaders(Cluster cluster, int self) throws IOException {
        return Map.of();
    }
}
