package io.millrace.kernel.http;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Forwards a request to the leader of the role ("duty") that its resource belongs to. */
final class Forwarding {

    /** Exceeds the longest timeout of any resource, so the client gets the resource's own response. */
    private static final Duration LIMIT = Duration.ofSeconds(110);
    /** The request headers that resources read. The others concern only the hop from the client to this node. */
    static final Set<String> REQUEST = Set.of("accept", "accept-language", "authorization", "content-encoding", "content-type", "cookie",
            "if-match", "if-none-match", "user-agent");
    /** Response headers that each server sets itself. */
    private static final Set<String> OWN = Set.of("connection", "content-length", "date", "keep-alive", "transfer-encoding");
    private static final String SOON = "; another node takes over within seconds, so try again, and run 'millrace status' if the error persists";

    private final Neighbours neighbours;

    Forwarding(Neighbours neighbours) {
        this.neighbours = neighbours;
    }

    /** @return null if this node is the leader and must handle the request itself */
    HttpAnswer answer(String duty, Cluster cluster, URI target, HttpCall call) throws InterruptedException {
        if (cluster.has(duty)) {
            return null;
        }
        ClusterNode holder = cluster.holder(duty);
        int self = neighbours.self();
        if (neighbours.isFromNode(call.headers())) {
            throw new HttpError(503, "node " + self + " received a forwarded request but is not the leader for '" + duty + "'"
                    + (holder == null || holder.id() == self ? "" : "; the leader is " + Neighbours.name(holder)) + "; try again in a moment");
        }
        if (holder == null) {
            throw new HttpError(503, "there is no leader for '" + duty + "' at the moment" + SOON);
        }
        if (holder.id() == self) {
            throw new HttpError(503, Neighbours.name(holder) + " is the leader for '" + duty + "' but cannot reach the other nodes; start the nodes that are"
                    + " down, or send the request to another node ('millrace status' lists them)");
        }
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.keySet().retainAll(REQUEST);
        String query = target.getRawQuery() == null ? "" : "?" + target.getRawQuery();
        try {
            return answer(neighbours.call(holder, call.method(), path(target) + query, headers, body(call), LIMIT));
        } catch (IOException silent) {
            throw new HttpError(503, silent.getMessage() + "; it is the leader for '" + duty + "'" + SOON);
        }
    }

    private static String path(URI target) {
        return target.getRawPath() == null || target.getRawPath().isEmpty() ? "/" : target.getRawPath();
    }

    private static BodyPublisher body(HttpCall call) {
        String length = call.headers().get("content-length");
        if (length == null && !call.headers().containsKey("transfer-encoding") || "0".equals(length)) {
            return BodyPublishers.noBody();
        }
        BodyPublisher stream = BodyPublishers.ofInputStream(call::body);
        return length == null ? stream : BodyPublishers.fromPublisher(stream, Long.parseLong(length));
    }

    static HttpAnswer answer(HttpResponse<byte[]> response) {
        Map<String, String> headers = new HashMap<>();
        response.headers().map().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        headers.keySet().removeAll(OWN);
        return new HttpAnswer(response.statusCode(), headers, response.body());
    }
}
