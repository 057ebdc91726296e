package io.millrace.api.http;

import java.util.Set;

/**
 * A part of the platform's REST interface. Registered as a service; the HTTP server routes each request to the resource with the longest
 * matching {@link #paths() path}. Called on virtual threads, concurrently; may block.
 */
public interface HttpResource {

    /** First path segments served here, such as {@code connectors}; the empty string stands for {@code /} alone. */
    Set<String> paths();

    /** Paths in full at which a browser gets this resource, because it asks for {@code text/html}; all others get whoever has the path in {@link #paths}. */
    default Set<String> pages() {
        return Set.of();
    }

    /**
     * The routes that {@link #handle} serves; the server calls it for no other request. Without a table (null), it gets
     * every request below its paths, but only from administrators.
     */
    default RouteTable<?> routes() {
        return null;
    }

    /**
     * The duty without which this resource has nothing to tell ({@link io.millrace.api.cluster.Cluster#has}): requests at other nodes are answered by the one
     * that has it. Null if every node answers for itself.
     */
    default String duty() {
        return null;
    }

    /**
     * @throws HttpError to answer with an error status
     * @throws Exception anything else answers 500 with the message and is logged
     */
    HttpAnswer handle(HttpCall call) throws Exception;
}
