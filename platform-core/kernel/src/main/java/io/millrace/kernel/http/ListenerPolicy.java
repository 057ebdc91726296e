package io.millrace.kernel.http;

import com.sun.net.httpserver.Filter;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** How a listener is protected when there is no broker whose users and certificate it could use. Thread-safe. */
public interface ListenerPolicy {

    ListenerPolicy NONE = new ListenerPolicy() { };

    /** Run before each request is routed. */
    default List<Filter> filters() {
        return List.of();
    }

    /** Adjusts the parameters of each TLS connection. */
    default void configure(SSLParameters parameters) {
        // The listener's defaults stay.
    }

    /** The TLS context for requests to other nodes; null for the JDK's default. */
    default SSLContext nodeClient(SSLContext otherwise) {
        return otherwise;
    }

    /** Where requests to a node go, given the address that its listener has published. */
    default String nodeAddress(ClusterNode node, String published) {
        return published;
    }

    /** The headers by which this node authenticates itself to the others. May block. */
    default Map<String, String> nodeHeaders(Cluster cluster, int self) throws IOException {
        return Map.of();
    }
}
