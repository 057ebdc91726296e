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
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Forwards a request to the leader of the role ("duty") that its resource belongs to. */
final class RequestForwarder {

    /** Exceeds the longest timeout of any resource, so the client gets the resource's own response. */
    private static final Duration TIMEOUT = Duration.ofSeconds(110);
    /** The request headers that resources read. The others concern only the hop from the client to this node. */
    static final Set<String> FORWARDED_HEADERS = Set.of(
            "accept",
            "accept-language",
            "authorization",
            "content-encoding",
            "content-type",
            "cookie",
            "if-match",
            "if-none-match",
            "user-agent",
            HttpCall.EXTERNAL,
            HttpCall.RESTRICTED);
    /** Response headers that each server sets itself. */
    private static final Set<String> HOP_HEADERS =
            Set.of("connection", "content-length", "date", "keep-alive", "transfer-encoding");

    private static final String RETRY_HINT =
            "; another node takes over within seconds, so try again, and run 'millrace status' if the error persists";

    private static final Pattern NO_ROUTE =
            Pattern.compile("\\{\"error_code\":404,\"message\":\"(no resource|nothing is served) at /");

    private final PeerNodes peers;

    RequestForwarder(PeerNodes peers) {
        this.peers = peers;
    }

    /** @return null if this node is the leader and must handle the request itself */
    HttpAnswer forward(String role, Cluster cluster, URI target, HttpCall call) throws InterruptedException {
        if (cluster.has(role)) {
            return null;
        }
        ClusterNode leader = cluster.holder(role);
        int self = peers.self();
        if (peers.isFromNode(call.headers())) {
            throw new HttpError(
                    503,
                    "node " + self + " received a forwarded request but is not the leader for '" + role + "'"
                            + (leader == null || leader.id() == self ? "" : "; the leader is " + PeerNodes.name(leader))
                            + "; try again in a moment");
        }
        if (leader == null) {
            throw new HttpError(503, "there is no leader for '" + role + "' at the moment" + RETRY_HINT);
        }
        if (leader.id() == self) {
            throw new HttpError(
                    503,
                    PeerNodes.name(leader) + " is the leader for '" + role
                            + "' but cannot reach the other nodes; start the nodes that are"
                            + " down, or send the request to another node ('millrace status' lists them)");
        }
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.keySet().retainAll(FORWARDED_HEADERS);
        String query = target.getRawQuery() == null ? "" : "?" + target.getRawQuery();
        try {
            HttpAnswer answer =
                    toHttpAnswer(peers.call(leader, call.method(), path(target) + query, headers, body(call), TIMEOUT));
            if (lacksRoute(answer)) {
                throw new HttpError(
                        503,
                        PeerNodes.name(leader) + ", the leader for '" + role
                                + "', is stopping or runs an earlier release without this route; try again, or upgrade it");
            }
            return relocated(answer, call);
        } catch (IOException e) {
            throw new HttpError(503, e.getMessage() + "; it is the leader for '" + role + "'" + RETRY_HINT);
        }
    }

    /** Earlier releases respond like this while they stop. A caller would conclude that its connector was deleted. */
    private static boolean lacksRoute(HttpAnswer answer) {
        return answer.status() == 404
                && NO_ROUTE.matcher(new String(answer.body(), StandardCharsets.UTF_8))
                        .lookingAt();
    }

    /** The leader's own address may be unreachable for the client, so a link uses the one that the client used. */
    private static HttpAnswer relocated(HttpAnswer answer, HttpCall call) {
        String location = answer.headers().get("location");
        int path = location == null || call.path().isEmpty()
                ? -1
                : location.lastIndexOf("/" + call.path().getFirst() + "/");
        if (path <= 0) {
            return answer;
        }
        Map<String, String> headers = new HashMap<>(answer.headers());
        headers.put("location", call.baseUrl() + location.substring(path));
        return new HttpAnswer(answer.status(), headers, answer.body());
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

    static HttpAnswer toHttpAnswer(HttpResponse<byte[]> response) {
        Map<String, String> headers = new HashMap<>();
        response.headers().map().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        headers.keySet().removeAll(HOP_HEADERS);
        return new HttpAnswer(response.statusCode(), headers, response.body());
    }
}
